/// The module in terraform/, with a real Terraform and a mock of the AWS provider.
@NullMarked
package consul.launcher.terraform;

import org.jspecify.annotations.NullMarked;
