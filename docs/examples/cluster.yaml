# A Consul cluster on ECS: 3 or 5 servers in an autoscaling group of fixed size, and the task definition of the clients
# that belong on every other instance of the same ECS cluster. Deploy:
#   aws cloudformation deploy --stack-name consul --template-file cluster.yaml --capabilities CAPABILITY_IAM
#     --parameter-overrides Vpc=… Subnets=…,…,… Image=… CircuitBreaker=off
# Once the stack is created, deploy it again with CircuitBreaker=on.
# With ACLs and TLS also: Acl=deny Tls=all TlsCaSecret=… TlsServerSecret=…
# For a newer Consul follow docs/upgrade.md: a failed update is rolled back, which puts the older one onto the newer one's data.
# Before you update a stack to this template, take the steps in docs/upgrade.md#upgrading-the-launcher.
# An update replaces no instance: see docs/deploying.md#replacing-the-servers-instances.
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
    Description: The launcher's image in your registry, built for the architecture of InstanceType and Machine
  Servers:
    Type: Number
    AllowedValues: [3, 5]
    Default: 3
    Description: The size of the group, and what the servers wait for; never change the one without the other
  InstanceType:
    Type: String
    Default: t3.small
  RaftMultiplier:
    Type: Number
    MinValue: 1
    MaxValue: 10
    Default: 2
    Description: Scales the time until servers replace a silent leader. Raise it if they elect without cause; see docs/availability.md
  ClientMinimumHealthyPercent:
    Type: Number
    MinValue: 0
    MaxValue: 99
    Default: 50
    Description: The share of clients that stays in a deployment. Take 90 from 10 instances on, 75 from 4, 50 from 2, and 0 for one
  StandbyClient:
    Type: String
    AllowedValues: ["off", "on"]
    Default: "off"
    Description: A second client on each instance, which takes over when the first stops
  CircuitBreaker:
    Type: String
    AllowedValues: ["on", "off"]
    Default: "on"
    Description: Whether three failed tasks end a deployment of the servers. A new stack takes off, since its instances still boot; then on
  SessionManager:
    Type: String
    AllowedValues: ["on", "off"]
    Default: "on"
    Description: Whether Session Manager reaches the servers, for the shell that docs/runbook.md needs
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
  Acl:
    Type: String
    AllowedValues: ["off", "allow", "deny"]
    Default: "off"
    Description: The default policy of ACLs, whose tokens the stack makes. A new stack takes deny; a running one allow, then deny
  Tls:
    Type: String
    AllowedValues: ["off", "none", "outgoing", "all"]
    Default: "off"
    Description: Which RPC connections servers verify. A new stack takes all; a running one none, then outgoing, then all
  TlsCaSecret:
    Type: String
    Default: ""
    AllowedPattern: "(arn:[^:]+:secretsmanager:[^:]+:[0-9]{12}:secret:[^:*?]+)?"
    Description: For Tls, the whole ARN of a secret with the CA's certificate as PEM text. Clients read it
  TlsServerSecret:
    Type: String
    Default: ""
    AllowedPattern: "(arn:[^:]+:secretsmanager:[^:]+:[0-9]{12}:secret:[^:*?]+)?"
    Description: For Tls, the whole ARN of a secret with a JSON object of the PEM texts cert and key, for server.dc1.consul
  AlarmTopic:
    Type: String
    Default: ""
    AllowedPattern: "(arn:[^:]+:sns:[^:]+:[0-9]{12}:[^:]+)?"
    Description: The ARN of an SNS topic, which turns the alarms of docs/alarms.md on

Rules:
  TlsHasItsSecrets:
    RuleCondition: {"Fn::Not": [{"Fn::Equals": [{Ref: Tls}, "off"]}]}
    Assertions:
      - Assert: {"Fn::Not": [{"Fn::Equals": [{Ref: TlsCaSecret}, ""]}]}
        AssertDescription: Tls needs TlsCaSecret
      - Assert: {"Fn::Not": [{"Fn::Equals": [{Ref: TlsServerSecret}, ""]}]}
        AssertDescription: Tls needs TlsServerSecret
      - Assert: {"Fn::Not": [{"Fn::Equals": [{Ref: TlsCaSecret}, {Ref: TlsServerSecret}]}]}
        AssertDescription: Clients read TlsCaSecret, so the servers' key needs another secret

Conditions:
  KeepsSnapshots: {"Fn::Equals": [{Ref: Snapshots}, "on"]}
  RecoversByItself: {"Fn::Equals": [{Ref: QuorumRecovery}, auto]}
  HasStandbyClient: {"Fn::Equals": [{Ref: StandbyClient}, "on"]}
  HasCircuitBreaker: {"Fn::Equals": [{Ref: CircuitBreaker}, "on"]}
  HasSessionManager: {"Fn::Equals": [{Ref: SessionManager}, "on"]}
  HasAlarms: {"Fn::Not": [{"Fn::Equals": [{Ref: AlarmTopic}, ""]}]}
  HasAcl: {"Fn::Not": [{"Fn::Equals": [{Ref: Acl}, "off"]}]}
  ServersHaveTls: {"Fn::Not": [{"Fn::Equals": [{Ref: Tls}, "off"]}]}
  # A client with the CA insists on TLS, so it gets it one step after the servers.
  ClientsHaveTls: {"Fn::Or": [{"Fn::Equals": [{Ref: Tls}, outgoing]}, {"Fn::Equals": [{Ref: Tls}, all]}]}
  ServersHaveOwnSecrets: {"Fn::Or": [{Condition: HasAcl}, {Condition: ServersHaveTls}]}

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

  # Each token is 32 hex digits. Consul knows it as a UUID, with the hyphens that the launcher adds: 8-4-4-4-12.
  ManagementToken:
    Type: AWS::SecretsManager::Secret
    Condition: HasAcl
    Properties:
      GenerateSecretString:
        {PasswordLength: 32, ExcludePunctuation: true, ExcludeUppercase: true, ExcludeCharacters: ghijklmnopqrstuvwxyz}

  AgentToken:
    Type: AWS::SecretsManager::Secret
    Condition: HasAcl
    Properties:
      GenerateSecretString:
        {PasswordLength: 32, ExcludePunctuation: true, ExcludeUppercase: true, ExcludeCharacters: ghijklmnopqrstuvwxyz}

  DefaultToken:
    Type: AWS::SecretsManager::Secret
    Condition: HasAcl
    Properties:
      GenerateSecretString:
        {PasswordLength: 32, ExcludePunctuation: true, ExcludeUppercase: true, ExcludeCharacters: ghijklmnopqrstuvwxyz}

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

  # With TLS, all their requests with a token come here.
  HttpsApi:
    Type: AWS::EC2::SecurityGroupIngress
    Condition: ServersHaveTls
    Properties:
      GroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      SourceSecurityGroupId: {"Fn::GetAtt": [SecurityGroup, GroupId]}
      IpProtocol: tcp
      FromPort: 8501
      ToPort: 8501

  InstanceRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - {Effect: Allow, Principal: {Service: ec2.amazonaws.com}, Action: "sts:AssumeRole"}
      ManagedPolicyArns:
        - {"Fn::Sub": "arn:${AWS::Partition}:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role"}

  # Sessions alone. AWS's managed policy for them also reads every parameter of the account.
  SessionPolicy:
    Type: AWS::IAM::Policy
    Condition: HasSessionManager
    Properties:
      PolicyName: session-manager
      Roles: [{Ref: InstanceRole}]
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action:
              - ssm:UpdateInstanceInformation
              - ssmmessages:CreateControlChannel
              - ssmmessages:CreateDataChannel
              - ssmmessages:OpenControlChannel
              - ssmmessages:OpenDataChannel
            Resource: "*"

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
          - Effect: Allow
            Principal: {Service: ecs-tasks.amazonaws.com}
            Action: sts:AssumeRole
            Condition: {StringEquals: {"aws:SourceAccount": {Ref: "AWS::AccountId"}}}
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
          - Effect: Allow
            Principal: {Service: ecs-tasks.amazonaws.com}
            Action: sts:AssumeRole
            Condition: {StringEquals: {"aws:SourceAccount": {Ref: "AWS::AccountId"}}}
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
              - {Effect: Allow, Action: "autoscaling:DescribeLifecycleHooks", Resource: "*"}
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
          - {Status: Enabled, NoncurrentVersionExpiration: {NoncurrentDays: 30}, ExpiredObjectDeleteMarker: true}

  # The clients' role, and the servers' while they have no secrets of their own.
  ExecutionRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Principal: {Service: ecs-tasks.amazonaws.com}
            Action: sts:AssumeRole
            Condition: {StringEquals: {"aws:SourceAccount": {Ref: "AWS::AccountId"}}}
      ManagedPolicyArns:
        - {"Fn::Sub": "arn:${AWS::Partition}:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"}
      Policies:
        - PolicyName: gossip-key
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: {Ref: GossipKey}}
              - "Fn::If":
                  - HasAcl
                  - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: [{Ref: AgentToken}, {Ref: DefaultToken}]}
                  - {Ref: "AWS::NoValue"}
              - "Fn::If":
                  - ClientsHaveTls
                  - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: [{Ref: TlsCaSecret}]}
                  - {Ref: "AWS::NoValue"}

  # The only role that reads the management token and the servers' key.
  ServerExecutionRole:
    Type: AWS::IAM::Role
    Condition: ServersHaveOwnSecrets
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Principal: {Service: ecs-tasks.amazonaws.com}
            Action: sts:AssumeRole
            Condition: {StringEquals: {"aws:SourceAccount": {Ref: "AWS::AccountId"}}}
      ManagedPolicyArns:
        - {"Fn::Sub": "arn:${AWS::Partition}:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"}
      Policies:
        - PolicyName: secrets
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: {Ref: GossipKey}}
              - "Fn::If":
                  - HasAcl
                  - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: [{Ref: ManagementToken}, {Ref: AgentToken}, {Ref: DefaultToken}]}
                  - {Ref: "AWS::NoValue"}
              - "Fn::If":
                  - ServersHaveTls
                  - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: [{Ref: TlsCaSecret}, {Ref: TlsServerSecret}]}
                  - {Ref: "AWS::NoValue"}

  ServerTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: {Ref: Machine}
        InstanceType: {Ref: InstanceType}
        IamInstanceProfile: {Arn: {"Fn::GetAtt": [InstanceProfile, Arn]}}
        SecurityGroupIds: [{"Fn::GetAtt": [SecurityGroup, GroupId]}]
        # The root device of Amazon Linux. Change the name if Machine has another.
        BlockDeviceMappings: [{DeviceName: /dev/xvda, Ebs: {Encrypted: true}}]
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

  # No UpdatePolicy: any update can find a newer AMI, and would then replace instances while it deploys tasks.
  ServerGroup:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      VPCZoneIdentifier: {Ref: Subnets}
      MinSize: {Ref: Servers}
      MaxSize: {Ref: Servers}
      DesiredCapacity: {Ref: Servers}
      # The old instance goes first. ECS starts no server on an extra one, so a rebalancing of zones would never end:
      # https://docs.aws.amazon.com/autoscaling/ec2/userguide/instance-maintenance-policy-overview-and-considerations.html
      InstanceMaintenancePolicy: {MinHealthyPercentage: 66, MaxHealthyPercentage: 100}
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
    # Earlier revisions are the way back.
    UpdateReplacePolicy: Retain
    Properties:
      Family: consul-server
      NetworkMode: host
      RequiresCompatibilities: [EC2]
      TaskRoleArn: {"Fn::GetAtt": [ServerRole, Arn]}
      ExecutionRoleArn:
        "Fn::If": [ServersHaveOwnSecrets, {"Fn::GetAtt": [ServerExecutionRole, Arn]}, {"Fn::GetAtt": [ExecutionRole, Arn]}]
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
            - {Name: CONSUL_MAX_CONNS_PER_CLIENT, Value: "10000"}
            - {Name: CONSUL_RAFT_MULTIPLIER, Value: {Ref: RaftMultiplier}}
            - {Name: CONSUL_DISK_STALL_TIMEOUT, Value: 20s}
            - {Name: CONSUL_STOP_TIMEOUT, Value: 100s}
            - {Name: CONSUL_LAUNCH_HOOK, Value: launch}
            - {Name: CONSUL_TERMINATION_HOOK, Value: leave}
            - {Name: CONSUL_QUORUM_RECOVERY, Value: {Ref: QuorumRecovery}}
            # The hook holds a hung instance for 120 s, and EC2 says terminated a minute later. That time counts as possible loss.
            - "Fn::If": [RecoversByItself, {Name: CONSUL_QUORUM_RECOVERY_MAX_LOSS, Value: 5m}, {Ref: "AWS::NoValue"}]
            - Name: CONSUL_SNAPSHOT_URL
              Value: {"Fn::If": [KeepsSnapshots, {"Fn::Sub": "s3://${SnapshotBucket}/consul"}, ""]}
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_POLICY, Value: {Ref: Acl}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [HasAlarms, {Name: CONSUL_STATUS_LOG, Value: {Ref: "AWS::StackId"}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [ServersHaveTls, {Name: CONSUL_TLS_VERIFY, Value: {Ref: Tls}}, {Ref: "AWS::NoValue"}]
          Secrets:
            - {Name: CONSUL_ENCRYPT, ValueFrom: {Ref: GossipKey}}
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_MANAGEMENT_TOKEN, ValueFrom: {Ref: ManagementToken}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_AGENT_TOKEN, ValueFrom: {Ref: AgentToken}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_DEFAULT_TOKEN, ValueFrom: {Ref: DefaultToken}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [ServersHaveTls, {Name: CONSUL_TLS_CA, ValueFrom: {Ref: TlsCaSecret}}, {Ref: "AWS::NoValue"}]
            - "Fn::If":
                - ServersHaveTls
                - {Name: CONSUL_TLS_CERT, ValueFrom: {"Fn::Sub": "${TlsServerSecret}:cert::"}}
                - {Ref: "AWS::NoValue"}
            - "Fn::If":
                - ServersHaveTls
                - {Name: CONSUL_TLS_KEY, ValueFrom: {"Fn::Sub": "${TlsServerSecret}:key::"}}
                - {Ref: "AWS::NoValue"}
          MountPoints:
            - {SourceVolume: data, ContainerPath: /consul/data}
          Ulimits:
            - {Name: nofile, SoftLimit: 65536, HardLimit: 65536}
          StopTimeout: 120
          RestartPolicy: {Enabled: true, RestartAttemptPeriod: 60}
          HealthCheck:
            Command: [CMD, consul-launcher, health]
            Interval: 30
            Timeout: 25
            Retries: 10
            StartPeriod: 300
          LogConfiguration:
            LogDriver: awslogs
            Options:
              awslogs-group: {Ref: Logs}
              awslogs-region: {Ref: "AWS::Region"}
              awslogs-stream-prefix: server
              mode: non-blocking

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
        # Tasks that find no instance count as failed: https://repost.aws/knowledge-center/ecs-troubleshoot-deployment-failures
        DeploymentCircuitBreaker: {Enable: {"Fn::If": [HasCircuitBreaker, true, false]}, Rollback: false}
      PlacementConstraints:
        - {Type: distinctInstance}
        - {Type: memberOf, Expression: "attribute:consul == server"}

  ClientTask:
    Type: AWS::ECS::TaskDefinition
    UpdateReplacePolicy: Retain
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
            - {Name: CONSUL_MAX_CONNS_PER_CLIENT, Value: "1000"}
            - {Name: CONSUL_LEAVE, Value: with-instance}
            - {Name: CONSUL_RECONNECT_TIMEOUT, Value: 15m}
            - {Name: CONSUL_STOP_TIMEOUT, Value: 50s}
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_POLICY, Value: {Ref: Acl}}, {Ref: "AWS::NoValue"}]
          Secrets:
            - {Name: CONSUL_ENCRYPT, ValueFrom: {Ref: GossipKey}}
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_AGENT_TOKEN, ValueFrom: {Ref: AgentToken}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_DEFAULT_TOKEN, ValueFrom: {Ref: DefaultToken}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [ClientsHaveTls, {Name: CONSUL_TLS_CA, ValueFrom: {Ref: TlsCaSecret}}, {Ref: "AWS::NoValue"}]
          MountPoints:
            - {SourceVolume: data, ContainerPath: /consul/data}
          Ulimits:
            - {Name: nofile, SoftLimit: 65536, HardLimit: 65536}
          # At a scale-in the client outlasts its applications, which get 30 s by default.
          StopTimeout: 60
          RestartPolicy: {Enabled: true, RestartAttemptPeriod: 60}
          HealthCheck:
            Command: [CMD, consul-launcher, health]
            Interval: 30
            Timeout: 25
            Retries: 10
            StartPeriod: 300
          LogConfiguration:
            LogDriver: awslogs
            Options:
              awslogs-group: {Ref: Logs}
              awslogs-region: {Ref: "AWS::Region"}
              awslogs-stream-prefix: client
              mode: non-blocking

  ClientService:
    Type: AWS::ECS::Service
    DependsOn: ServerService
    Properties:
      Cluster: {Ref: Cluster}
      TaskDefinition: {Ref: ClientTask}
      SchedulingStrategy: DAEMON
      LaunchType: EC2
      # A daemon has one place on its instance, so the old task must go before the new one comes.
      DeploymentConfiguration: {MinimumHealthyPercent: {Ref: ClientMinimumHealthyPercent}, MaximumPercent: 100}
      PlacementConstraints:
        - {Type: memberOf, Expression: "attribute:consul not_exists"}

  # ClientTask with CONSUL_STANDBY, and with a check that passes while the other task's agent is ready.
  StandbyClientTask:
    Type: AWS::ECS::TaskDefinition
    Condition: HasStandbyClient
    UpdateReplacePolicy: Retain
    Properties:
      Family: consul-client-standby
      NetworkMode: host
      RequiresCompatibilities: [EC2]
      TaskRoleArn: {"Fn::GetAtt": [ClientRole, Arn]}
      ExecutionRoleArn: {"Fn::GetAtt": [ExecutionRole, Arn]}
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
            - {Name: CONSUL_MAX_CONNS_PER_CLIENT, Value: "1000"}
            - {Name: CONSUL_LEAVE, Value: with-instance}
            - {Name: CONSUL_RECONNECT_TIMEOUT, Value: 15m}
            - {Name: CONSUL_STOP_TIMEOUT, Value: 50s}
            - {Name: CONSUL_STANDBY, Value: "true"}
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_POLICY, Value: {Ref: Acl}}, {Ref: "AWS::NoValue"}]
          Secrets:
            - {Name: CONSUL_ENCRYPT, ValueFrom: {Ref: GossipKey}}
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_AGENT_TOKEN, ValueFrom: {Ref: AgentToken}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [HasAcl, {Name: CONSUL_ACL_DEFAULT_TOKEN, ValueFrom: {Ref: DefaultToken}}, {Ref: "AWS::NoValue"}]
            - "Fn::If": [ClientsHaveTls, {Name: CONSUL_TLS_CA, ValueFrom: {Ref: TlsCaSecret}}, {Ref: "AWS::NoValue"}]
          MountPoints:
            - {SourceVolume: data, ContainerPath: /consul/data}
          Ulimits:
            - {Name: nofile, SoftLimit: 65536, HardLimit: 65536}
          StopTimeout: 60
          RestartPolicy: {Enabled: true, RestartAttemptPeriod: 60}
          HealthCheck:
            Command: [CMD-SHELL, "consul-launcher ready || consul-launcher health"]
            Interval: 30
            Timeout: 25
            Retries: 10
            StartPeriod: 300
          LogConfiguration:
            LogDriver: awslogs
            Options:
              awslogs-group: {Ref: Logs}
              awslogs-region: {Ref: "AWS::Region"}
              awslogs-stream-prefix: client-standby
              mode: non-blocking

  # Deployed only once the first is steady, so that each instance keeps one of the two.
  StandbyClientService:
    Type: AWS::ECS::Service
    Condition: HasStandbyClient
    DependsOn: ClientService
    Properties:
      Cluster: {Ref: Cluster}
      TaskDefinition: {Ref: StandbyClientTask}
      SchedulingStrategy: DAEMON
      LaunchType: EC2
      DeploymentConfiguration: {MinimumHealthyPercent: {Ref: ClientMinimumHealthyPercent}, MaximumPercent: 100}
      PlacementConstraints:
        - {Type: memberOf, Expression: "attribute:consul not_exists"}

  # Alarms on the servers' status line, which has the stack's id as its mark.
  LeaderMetric:
    Type: AWS::Logs::MetricFilter
    Condition: HasAlarms
    Properties:
      LogGroupName: {Ref: Logs}
      FilterPattern: {"Fn::Sub": '{ $.mark = "${AWS::StackId}" && $.leader > -100000 }'}
      MetricTransformations:
        - {MetricNamespace: {"Fn::Sub": "Consul/${AWS::StackName}"}, MetricName: leader, MetricValue: $.leader}

  WaitingMetric:
    Type: AWS::Logs::MetricFilter
    Condition: HasAlarms
    Properties:
      LogGroupName: {Ref: Logs}
      FilterPattern: {"Fn::Sub": '{ $.mark = "${AWS::StackId}" && $.waiting > -100000 }'}
      MetricTransformations:
        - {MetricNamespace: {"Fn::Sub": "Consul/${AWS::StackName}"}, MetricName: waiting, MetricValue: $.waiting}

  NotWorkingMetric:
    Type: AWS::Logs::MetricFilter
    Condition: HasAlarms
    Properties:
      LogGroupName: {Ref: Logs}
      FilterPattern: {"Fn::Sub": '{ $.mark = "${AWS::StackId}" && $.not_working > -100000 }'}
      MetricTransformations:
        - {MetricNamespace: {"Fn::Sub": "Consul/${AWS::StackName}"}, MetricName: waiting, MetricValue: $.not_working}

  ToleranceMetric:
    Type: AWS::Logs::MetricFilter
    Condition: HasAlarms
    Properties:
      LogGroupName: {Ref: Logs}
      FilterPattern: {"Fn::Sub": '{ $.mark = "${AWS::StackId}" && $.tolerance > -100000 }'}
      MetricTransformations:
        - {MetricNamespace: {"Fn::Sub": "Consul/${AWS::StackName}"}, MetricName: tolerance, MetricValue: $.tolerance}

  SnapshotOverdueMetric:
    Type: AWS::Logs::MetricFilter
    Condition: HasAlarms
    Properties:
      LogGroupName: {Ref: Logs}
      FilterPattern: {"Fn::Sub": '{ $.mark = "${AWS::StackId}" && $.snapshot_overdue > -100000 }'}
      MetricTransformations:
        - {MetricNamespace: {"Fn::Sub": "Consul/${AWS::StackName}"}, MetricName: snapshot_overdue, MetricValue: $.snapshot_overdue}

  CertificateOverdueMetric:
    Type: AWS::Logs::MetricFilter
    Condition: HasAlarms
    Properties:
      LogGroupName: {Ref: Logs}
      FilterPattern: {"Fn::Sub": '{ $.mark = "${AWS::StackId}" && $.certificate_overdue > -100000 }'}
      MetricTransformations:
        - {MetricNamespace: {"Fn::Sub": "Consul/${AWS::StackName}"}, MetricName: certificate_overdue, MetricValue: $.certificate_overdue}

  DiskPercentMetric:
    Type: AWS::Logs::MetricFilter
    Condition: HasAlarms
    Properties:
      LogGroupName: {Ref: Logs}
      FilterPattern: {"Fn::Sub": '{ $.mark = "${AWS::StackId}" && $.disk_percent > -100000 }'}
      MetricTransformations:
        - {MetricNamespace: {"Fn::Sub": "Consul/${AWS::StackName}"}, MetricName: disk_percent, MetricValue: $.disk_percent}

  NoLeaderAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: "No Consul server knows a leader. See docs/runbook.md#no-leader of consul-launcher."
      Namespace: {"Fn::Sub": "Consul/${AWS::StackName}"}
      MetricName: leader
      Statistic: Maximum
      ComparisonOperator: LessThanThreshold
      Threshold: 1
      Period: 60
      EvaluationPeriods: 2
      TreatMissingData: notBreaching
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]

  WaitingAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: "A recovery plan or a restore waits, min_quorum is too high, or a protection doesn't work. See docs/runbook.md#waiting of consul-launcher."
      Namespace: {"Fn::Sub": "Consul/${AWS::StackName}"}
      MetricName: waiting
      Statistic: Maximum
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 1
      Period: 60
      EvaluationPeriods: 3
      TreatMissingData: notBreaching
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]

  NoToleranceAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: "One more failed Consul server ends the quorum. See docs/runbook.md#no-tolerance of consul-launcher."
      Namespace: {"Fn::Sub": "Consul/${AWS::StackName}"}
      MetricName: tolerance
      Statistic: Maximum
      ComparisonOperator: LessThanThreshold
      Threshold: 1
      Period: 60
      EvaluationPeriods: 15
      TreatMissingData: notBreaching
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]

  OldSnapshotAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: "Consul's newest snapshot is older than two intervals. See docs/runbook.md#old-snapshot of consul-launcher."
      Namespace: {"Fn::Sub": "Consul/${AWS::StackName}"}
      MetricName: snapshot_overdue
      Statistic: Maximum
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 1
      Period: 60
      EvaluationPeriods: 5
      TreatMissingData: notBreaching
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]

  CertificateAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: "The Consul servers' certificate expires soon. See docs/runbook.md#certificate of consul-launcher."
      Namespace: {"Fn::Sub": "Consul/${AWS::StackName}"}
      MetricName: certificate_overdue
      Statistic: Maximum
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 1
      Period: 60
      EvaluationPeriods: 3
      TreatMissingData: notBreaching
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]

  DiskAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: "A Consul server's disk is nearly full. See docs/runbook.md#disk of consul-launcher."
      Namespace: {"Fn::Sub": "Consul/${AWS::StackName}"}
      MetricName: disk_percent
      Statistic: Maximum
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 85
      Period: 60
      EvaluationPeriods: 3
      TreatMissingData: notBreaching
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]

  SilenceAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      AlarmDescription: "No Consul server logs its status. See docs/runbook.md#silence of consul-launcher."
      Namespace: {"Fn::Sub": "Consul/${AWS::StackName}"}
      MetricName: leader
      Statistic: SampleCount
      ComparisonOperator: LessThanThreshold
      Threshold: 1
      Period: 60
      EvaluationPeriods: 5
      TreatMissingData: breaching
      AlarmActions: [{Ref: AlarmTopic}]
      OKActions: [{Ref: AlarmTopic}]

Outputs:
  SecurityGroup:
    Description: For every instance that runs a Consul agent
    Value: {"Fn::GetAtt": [SecurityGroup, GroupId]}
  Cluster:
    Value: {Ref: Cluster}
  ManagementToken:
    Condition: HasAcl
    Description: The secret with the management token. Use its 32 digits with hyphens, as 8-4-4-4-12
    Value: {Ref: ManagementToken}
