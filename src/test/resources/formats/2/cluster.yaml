# A Consul cluster on ECS: 3 or 5 servers in an autoscaling group of fixed size, and the task definition of the clients
# that belong on every other instance of the same ECS cluster. Deploy:
#   aws cloudformation deploy --stack-name consul --template-file cluster.yaml --capabilities CAPABILITY_IAM
#     --parameter-overrides Vpc=… Subnets=…,…,… Image=…
# With a newer Consul in Image also --disable-rollback: else a failed update puts the older one onto the newer one's data.
# Replace the servers' instances, one at a time: aws autoscaling start-instance-refresh --auto-scaling-group-name …
#     --preferences MinHealthyPercentage=66
AWSTemplateFormatVersion: "2010-09-09"
Description: Consul servers on ECS, started by consul-launcher

Parameters:
  Vpc:
    Type: AWS::EC2::VPC::Id
  Subnets:
    Type: List<AWS::EC2::Subnet::Id>
    Description: One in each of three availability zones, with a way out to the ECS and EC2 APIs
  Image:
    Type: String
    Description: The launcher's image in your registry
  Servers:
    Type: Number
    AllowedValues: [3, 5]
    Default: 3
    Description: The size of the group, and what the servers wait for; never change the one without the other
  InstanceType:
    Type: String
    Default: t3.small
  QuorumRecovery:
    Type: String
    AllowedValues: ["advise", "auto", "off"]
    Default: advise
    Description: What the launcher does when a majority of the servers is terminated; see docs/recovery.md before auto
  Snapshots:
    Type: String
    AllowedValues: ["on", "off"]
    Default: "on"
    Description: Whether snapshots of Consul's state are kept in a bucket, which stays when the stack is deleted
  Machine:
    Type: AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>
    Default: /aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id

# How many servers stay while one is replaced.
Mappings:
  Others:
    "3": {Count: 2}
    "5": {Count: 4}

Conditions:
  KeepsSnapshots: {"Fn::Equals": [{Ref: Snapshots}, "on"]}

Resources:
  Cluster:
    Type: AWS::ECS::Cluster

  Logs:
    Type: AWS::Logs::LogGroup
    Properties:
      RetentionInDays: 30

  # 32 letters and digits are the Base64 form of 24 bytes, one of the lengths that a gossip key may have.
  GossipKey:
    Type: AWS::SecretsManager::Secret
    Properties:
      GenerateSecretString: {PasswordLength: 32, ExcludePunctuation: true}

  SecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Consul agents, servers and clients
      VpcId: {Ref: Vpc}

  Rpc:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      SourceSecurityGroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      IpProtocol: tcp
      FromPort: 8300
      ToPort: 8301

  Gossip:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      SourceSecurityGroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      IpProtocol: udp
      FromPort: 8301
      ToPort: 8301

  # The servers' launchers look at each other here when there is no leader.
  Api:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      GroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      SourceSecurityGroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      IpProtocol: tcp
      FromPort: 8500
      ToPort: 8500

  InstanceRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - {Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: "sts:AssumeRole"}
      ManagedPolicyArns:
        - {"Fn::Sub": "arn:${AWS::Partition}:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role"}

  InstanceProfile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles: [{Ref: InstanceRole}]

  # Consul's own retry-join and the launcher's search for lost servers ask for instances.
  ClientRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - {Effect: Allow, Principal: {Service: ecs-tasks.amazonaws.com}, Action: "sts:AssumeRole"}
      Policies:
        - PolicyName: find-servers
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: "ec2:DescribeInstances", Resource: "*"}

  # So does the proof that a server is dead. Clients can't read snapshots, which have every secret of Consul's.
  ServerRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - {Effect: Allow, Principal: {Service: ecs-tasks.amazonaws.com}, Action: "sts:AssumeRole"}
      Policies:
        - PolicyName: find-servers
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: "ec2:DescribeInstances", Resource: "*"}
        # The group's name begins so. A reference to it would have the role, and so the servers, wait for the group, which waits
        # for the servers.
        - PolicyName: complete-lifecycle-hooks
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Effect: Allow
                Action: ["autoscaling:CompleteLifecycleAction", "autoscaling:RecordLifecycleActionHeartbeat"]
                Resource:
                  "Fn::Sub": "arn:${AWS::Partition}:autoscaling:${AWS::Region}:${AWS::AccountId}:autoScalingGroup:*:autoScalingGroupName/${AWS::StackName}-ServerGroup-*"
        - "Fn::If":
            - KeepsSnapshots
            - PolicyName: keep-snapshots
              PolicyDocument:
                Version: "2012-10-17"
                Statement:
                  - {Effect: Allow, Action: "s3:ListBucket", Resource: {"Fn::GetAtt": [SnapshotBucket, Arn]}}
                  - Effect: Allow
                    Action: ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"]
                    Resource: {"Fn::Sub": "${SnapshotBucket.Arn}/consul/*"}
            - {Ref: "AWS::NoValue"}

  # Private and encrypted. What the launcher deletes, or anybody else, can be had back for a month.
  SnapshotBucket:
    Type: AWS::S3::Bucket
    Condition: KeepsSnapshots
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BucketEncryption:
        ServerSideEncryptionConfiguration:
          - ServerSideEncryptionByDefault: {SSEAlgorithm: AES256}
      PublicAccessBlockConfiguration:
        {BlockPublicAcls: true, BlockPublicPolicy: true, IgnorePublicAcls: true, RestrictPublicBuckets: true}
      VersioningConfiguration: {Status: Enabled}
      LifecycleConfiguration:
        Rules:
          - {Status: Enabled, NoncurrentVersionExpiration: {NoncurrentDays: 30}}

  ExecutionRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - {Effect: Allow, Principal: {Service: ecs-tasks.amazonaws.com}, Action: "sts:AssumeRole"}
      ManagedPolicyArns:
        - {"Fn::Sub": "arn:${AWS::Partition}:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"}
      Policies:
        - PolicyName: gossip-key
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: {Ref: GossipKey}}

  ServerTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: {Ref: Machine}
        InstanceType: {Ref: InstanceType}
        IamInstanceProfile: {Arn: {"Fn::GetAtt": [InstanceProfile, Arn]}}
        SecurityGroupIds: [{"Fn::GetAtt": [SecurityGroup, GroupId]}]
        # With host networking one hop is enough; a task in bridge mode needs HttpPutResponseHopLimit 2.
        MetadataOptions: {HttpTokens: required, HttpPutResponseHopLimit: 1}
        UserData:
          "Fn::Base64":
            "Fn::Sub": |
              #!/bin/sh
              mkdir -p /var/lib/consul
              echo 'ECS_CLUSTER=${Cluster}' >>/etc/ecs/ecs.config
              echo 'ECS_INSTANCE_ATTRIBUTES={"consul":"server"}' >>/etc/ecs/ecs.config
              echo 'ECS_CONTAINER_STOP_TIMEOUT=120s' >>/etc/ecs/ecs.config

  ServerGroup:
    Type: AWS::AutoScaling::AutoScalingGroup
    # A new launch template replaces the instances one after the other.
    UpdatePolicy:
      AutoScalingRollingUpdate:
        MinInstancesInService: {"Fn::FindInMap": [Others, {Ref: Servers}, Count]}
        MaxBatchSize: 1
        PauseTime: PT10M
        SuspendProcesses: [AZRebalance]
    Properties:
      VPCZoneIdentifier: {Ref: Subnets}
      MinSize: {Ref: Servers}
      MaxSize: {Ref: Servers}
      DesiredCapacity: {Ref: Servers}
      LaunchTemplate:
        LaunchTemplateId: {Ref: ServerTemplate}
        Version: {"Fn::GetAtt": [ServerTemplate, LatestVersionNumber]}
      Tags:
        - {Key: consul-cluster, Value: {Ref: "AWS::StackName"}, PropagateAtLaunch: true}
        - {Key: Name, Value: consul-server, PropagateAtLaunch: true}
      # The launcher completes both: once the new server is a voter, and once the old one has left. Until Consul runs nobody sends
      # heartbeats. A server that never becomes a voter is replaced, and the others stay.
      LifecycleHookSpecificationList:
        - LifecycleHookName: launch
          LifecycleTransition: "autoscaling:EC2_INSTANCE_LAUNCHING"
          HeartbeatTimeout: 900
          DefaultResult: ABANDON
        - LifecycleHookName: leave
          LifecycleTransition: "autoscaling:EC2_INSTANCE_TERMINATING"
          HeartbeatTimeout: 120
          DefaultResult: CONTINUE

  ServerTask:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: consul-server
      NetworkMode: host
      RequiresCompatibilities: [EC2]
      TaskRoleArn: {"Fn::GetAtt": [ServerRole, Arn]}
      ExecutionRoleArn: {"Fn::GetAtt": [ExecutionRole, Arn]}
      Volumes:
        - {Name: data, Host: {SourcePath: /var/lib/consul}}
      ContainerDefinitions:
        - Name: consul
          Image: {Ref: Image}
          Memory: 1024
          Command: [agent, -server]
          Environment:
            - {Name: BOOTSTRAP_EXPECT, Value: {Ref: Servers}}
            - {Name: TAG_KEY, Value: consul-cluster}
            - {Name: TAG_VALUE, Value: {Ref: "AWS::StackName"}}
            - {Name: CONSUL_STOP_TIMEOUT, Value: 100s}
            - {Name: CONSUL_LAUNCH_HOOK, Value: launch}
            - {Name: CONSUL_TERMINATION_HOOK, Value: leave}
            - {Name: CONSUL_QUORUM_RECOVERY, Value: {Ref: QuorumRecovery}}
            - Name: CONSUL_SNAPSHOT_URL
              Value: {"Fn::If": [KeepsSnapshots, {"Fn::Sub": "s3://${SnapshotBucket}/consul"}, ""]}
          Secrets:
            - {Name: CONSUL_ENCRYPT, ValueFrom: {Ref: GossipKey}}
          MountPoints:
            - {SourceVolume: data, ContainerPath: /consul/data}
          Ulimits:
            - {Name: nofile, SoftLimit: 65536, HardLimit: 65536}
          StopTimeout: 120
          # ECS restarts a task that is unhealthy. Without a leader all are, and a restart makes nothing better: five minutes.
          HealthCheck:
            Command: [CMD-SHELL, consul-launcher ready]
            Interval: 30
            Timeout: 5
            Retries: 10
            StartPeriod: 300
          LogConfiguration:
            LogDriver: awslogs
            Options:
              awslogs-group: {Ref: Logs}
              awslogs-region: {Ref: "AWS::Region"}
              awslogs-stream-prefix: server

  # Doesn't depend on the group, whose instances are in service only once the servers run.
  ServerService:
    Type: AWS::ECS::Service
    Properties:
      Cluster: {Ref: Cluster}
      TaskDefinition: {Ref: ServerTask}
      DesiredCount: {Ref: Servers}
      LaunchType: EC2
      # One server at a time: of three, two must stay. 67 % of three rounds up to three and would block every deployment.
      # A deployment that fails stops, and isn't rolled back: an older Consul may not read a newer one's data.
      DeploymentConfiguration:
        MinimumHealthyPercent: 66
        MaximumPercent: 100
        DeploymentCircuitBreaker: {Enable: true, Rollback: false}
      PlacementConstraints:
        - {Type: distinctInstance}
        - {Type: memberOf, Expression: "attribute:consul == server"}

  ClientTask:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: consul-client
      NetworkMode: host
      RequiresCompatibilities: [EC2]
      TaskRoleArn: {"Fn::GetAtt": [ClientRole, Arn]}
      ExecutionRoleArn: {"Fn::GetAtt": [ExecutionRole, Arn]}
      # What was registered at the client is there again after a new task.
      Volumes:
        - {Name: data, Host: {SourcePath: /var/lib/consul}}
      ContainerDefinitions:
        - Name: consul
          Image: {Ref: Image}
          Memory: 256
          Command: [agent]
          Environment:
            - {Name: TAG_KEY, Value: consul-cluster}
            - {Name: TAG_VALUE, Value: {Ref: "AWS::StackName"}}
          Secrets:
            - {Name: CONSUL_ENCRYPT, ValueFrom: {Ref: GossipKey}}
          MountPoints:
            - {SourceVolume: data, ContainerPath: /consul/data}
          Ulimits:
            - {Name: nofile, SoftLimit: 65536, HardLimit: 65536}
          StopTimeout: 30
          HealthCheck:
            Command: [CMD-SHELL, consul-launcher ready]
            Interval: 30
            Timeout: 5
            Retries: 10
            StartPeriod: 300
          LogConfiguration:
            LogDriver: awslogs
            Options:
              awslogs-group: {Ref: Logs}
              awslogs-region: {Ref: "AWS::Region"}
              awslogs-stream-prefix: client

  ClientService:
    Type: AWS::ECS::Service
    DependsOn: ServerService
    Properties:
      Cluster: {Ref: Cluster}
      TaskDefinition: {Ref: ClientTask}
      SchedulingStrategy: DAEMON
      LaunchType: EC2
      # A daemon has one place on its instance, so the old task must go before the new one comes: on half of the instances at
      # once. With a single instance it takes 0.
      DeploymentConfiguration: {MinimumHealthyPercent: 50, MaximumPercent: 100}
      PlacementConstraints:
        - {Type: memberOf, Expression: "attribute:consul not_exists"}

Outputs:
  SecurityGroup:
    Description: For every instance that runs a Consul agent
    Value: {"Fn::GetAtt": [SecurityGroup, GroupId]}
  Cluster:
    Value: {Ref: Cluster}
