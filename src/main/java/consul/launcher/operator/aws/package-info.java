/// Clients of EC2, Auto Scaling and S3, and what their errors mean. Auto Scaling and S3 are called by the AWS SDK's
/// clients, EC2 by `Ec2Api`. All requests go through `AwsHttp`.
@NullMarked
package consul.launcher.operator.aws;

import org.jspecify.annotations.NullMarked;
