"""The program behind bin/module-life: module_life.py TOOLS DIRECTORY FORMAT…

DIRECTORY has the module `tried`, and the one that writes each format of the state.
"""

import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import boto3  # type: ignore[import-not-found]
from module_agents import ADDRESSES, Agents
from moto_shim import PORT, REGION, TIMED_OUT, TRIPPED, Json, Shim

TOOLS = Path(sys.argv[1])
WORK = Path(sys.argv[2])
FORMATS = sys.argv[3:]
MODULE = "module.consul."
GROUP = "aws_autoscaling_group.server"
# A change of it replaces the servers' instances, with their data.
LAUNCH_TEMPLATE = "aws_launch_template.server"
# What the module's README names after a destroy that has failed.
PROTECTIONS = [f"-target={MODULE}aws_s3_bucket_{part}.snapshots" for part in ("policy", "lifecycle_configuration")]
# What each deployment replaces: the task definition, which stays registered, and the state's record of its success.
OF_A_DEPLOYMENT = ("aws_ecs_task_definition.", "module.server_deployment.terraform_data.succeeded")
BAD_IMAGE = "registry.example/consul:mistyped"
TAGS = {"team": "platform"}
# What the runbook suspends before a server's instance is stopped.
SUSPENDED = {"HealthCheck", "ReplaceUnhealthy", "InstanceRefresh"}
ENVIRONMENT = {
    "PATH": os.environ["PATH"],
    "JAVA_HOME": os.environ["JAVA_HOME"],
    "HOME": str(WORK),
    "TMPDIR": str(WORK),
    "AWS_ENDPOINT_URL": f"http://127.0.0.1:{PORT}",
    # Its host names begin with the account, so the shim is their proxy.
    "AWS_ENDPOINT_URL_S3_CONTROL": "http://s3-control.invalid",
    "HTTP_PROXY": f"http://127.0.0.1:{PORT}",
    "NO_PROXY": "127.0.0.1",
    "AWS_DEFAULT_REGION": REGION,
    "AWS_ACCESS_KEY_ID": "mock",
    "AWS_SECRET_ACCESS_KEY": "mock",
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_MAX_ATTEMPTS": "2",
    # On a busy machine loading them outlasts a request's timeout.
    "MOTO_EC2_LOAD_DEFAULT_AMIS": "false",
    "MOTO_IAM_LOAD_MANAGED_POLICIES": "true",
    "CHECKPOINT_DISABLE": "1",
}


def require(holds: object, what: str) -> None:
    if not holds:
        raise AssertionError(what)


def aws(service: str) -> Any:
    return boto3.client(service)


def described(group: str) -> Json:
    found: Json = aws("autoscaling").describe_auto_scaling_groups(AutoScalingGroupNames=[group])["AutoScalingGroups"][0]
    return found


def launch_template(group: str) -> Json:
    """The data of the version from which the group launches instances."""
    used = described(group)["LaunchTemplate"]
    found = aws("ec2").describe_launch_template_versions(LaunchTemplateId=used["LaunchTemplateId"], Versions=[used["Version"]])
    data: Json = found["LaunchTemplateVersions"][0]["LaunchTemplateData"]
    return data


@contextmanager
def suspended_processes(group: str) -> Iterator[None]:
    """Suspends the runbook's processes for a block, which must not resume any."""
    autoscaling = aws("autoscaling")
    autoscaling.suspend_processes(AutoScalingGroupName=group, ScalingProcesses=list(SUSPENDED))
    yield
    resumed = SUSPENDED - {each["ProcessName"] for each in described(group)["SuspendedProcesses"]}
    require(not resumed, f"it resumes {sorted(resumed)}")
    autoscaling.resume_processes(AutoScalingGroupName=group, ScalingProcesses=list(SUSPENDED))


class Cluster:
    """A root module with its state."""

    def __init__(self, name: str, inputs: Json) -> None:
        self.name = name
        self.directory = WORK / name
        self.directory.mkdir()
        self.inputs: Json = inputs | {"name": name, "image": "registry.example/consul:1"}
        # Takes the place of the input `image`. It comes from a resource, so the plan that changes it doesn't know it.
        self.built_image = ""

    def use(self, revision: str) -> None:
        self.inputs["source"] = f"../{revision}/terraform"
        self.succeeds("init", f"-plugin-dir={TOOLS}/plugins")

    def run(self, command: str, *arguments: str, **changes: object) -> subprocess.CompletedProcess[str]:
        """The changes of the inputs hold for this run alone."""
        root: Json = {"provider": {"aws": {"s3_use_path_style": True}}, "module": {"consul": self.inputs | changes}}
        if self.built_image:
            root["resource"] = {"terraform_data": {"build": {"input": self.built_image}}}
            root["module"]["consul"]["image"] = "${terraform_data.build.output}"
        root["output"] = {"dns": {"value": '${try(module.consul.client_dns_user_data, "")}'}}
        (self.directory / "main.tf.json").write_text(json.dumps(root))
        approval = ["-auto-approve"] if command in ("apply", "destroy") else []
        words = [f"{TOOLS}/bin/terraform", *command.split(), "-no-color", *approval, *arguments]
        return subprocess.run(words, cwd=self.directory, capture_output=True, text=True, check=False)

    def succeeds(self, command: str, *arguments: str) -> str:
        result = self.run(command, *arguments)
        require(result.returncode == 0, result.stderr)
        return result.stdout

    def apply(self, *arguments: str, **changes: object) -> None:
        self.inputs.update(changes)
        self.succeeds("apply", *arguments)

    def planned(self) -> dict[str, list[str]]:
        """The actions of each resource that would change."""
        self.succeeds("plan", "-out=plan")
        changes = json.loads(self.succeeds("show", "-json", "plan"))["resource_changes"]
        actions = {each["address"].removeprefix(MODULE): each["change"]["actions"] for each in changes}
        return {address: action for address, action in actions.items() if action != ["no-op"]}

    def output(self, name: str) -> str:
        return self.succeeds("output", "-raw", name)


class Life:
    """The steps, in their order. Each begins where the one before has ended."""

    def __init__(self, shim: Shim) -> None:
        self.ecs = shim.services
        self.refreshed = shim.refreshed
        vpc = aws("ec2").create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
        subnets = [
            aws("ec2").create_subnet(VpcId=vpc, CidrBlock=f"10.0.{number}.0/24", AvailabilityZone=REGION + zone)
            for number, zone in enumerate("abc")
        ]
        ami = aws("ec2").register_image(Name="ecs")["ImageId"]
        inputs = {"vpc_id": vpc, "subnet_ids": [each["Subnet"]["SubnetId"] for each in subnets], "ami_id": ami}
        self.old = Cluster("old", inputs)
        self.new = Cluster("new", inputs | {"tags": TAGS})
        self.built = Cluster("built", inputs)
        self.stored = {source: Cluster(f"from-{source}", inputs) for source in FORMATS}
        self.bucket = ""

    def steps(self) -> list[Callable[[], None]]:
        return [
            self.the_state_of_each_format_is_upgraded_in_place,
            self.a_server_saves_a_snapshot_in_the_bucket,
            self.a_destroy_that_fails_leaves_the_bucket_private,
            self.a_bucket_outside_the_state_stays_protected,
            self.a_failed_first_deployment_fails_apply,
            self.a_slow_first_boot_is_no_failure,
            self.nothing_is_left_to_plan,
            self.disks_and_tasks_have_the_tags,
            self.a_new_cluster_restores_from_the_kept_bucket,
            self.an_instance_resolves_services_and_other_names,
            self.the_circuit_breaker_ends_a_deployment_of_a_bad_image,
            self.clients_get_no_image_that_fails_on_the_servers,
            self.the_former_task_definition_stays,
            self.later_deployments_have_the_circuit_breaker,
            self.an_outage_fails_no_apply,
            self.an_apply_resumes_no_suspended_process,
            self.a_standby_client_gets_only_what_has_worked_in_the_first,
            self.a_read_only_root_is_deployed_once,
            self.tokens_and_the_gossip_key_rotate,
            self.another_datacenter_or_name_is_refused,
            self.another_timeout_of_a_hook_replaces_nothing,
            self.a_daemon_beside_the_servers_fails_no_plan,
            self.the_group_shrinks_before_the_service,
            self.the_certificate_and_the_authority_rotate,
            self.destroy_leaves_an_existing_bucket_alone,
            self.an_image_that_the_plan_does_not_know_is_deployed,
            self.the_module_and_the_image_are_upgraded_in_one_apply,
        ]

    def the_state_of_each_format_is_upgraded_in_place(self) -> None:
        """The last of these clusters stays for the next steps."""
        for source in FORMATS[:-1]:
            self.require_upgrade_in_place(source)
            self.old.succeeds("destroy")
        self.require_upgrade_in_place(FORMATS[-1])

    def a_server_saves_a_snapshot_in_the_bucket(self) -> None:
        self.bucket = aws("s3").list_buckets()["Buckets"][0]["Name"]
        with self.agents("old", "saving") as agents:
            agents.output_on_server("consul", "kv", "put", "kept", "state")
            agents.output_on_server("consul-launcher", "snapshot", "save")
        require(self.has_snapshots(), "the bucket is empty")

    def a_destroy_that_fails_leaves_the_bucket_private(self) -> None:
        require("BucketNotEmpty" in self.old.run("destroy").stderr, "it doesn't fail at the bucket")
        require(self.is_private(), "the block of public access is gone")

    def a_bucket_outside_the_state_stays_protected(self) -> None:
        self.old.apply(*PROTECTIONS)
        of_bucket = [address for address in self.old.succeeds("state list").split() if "aws_s3_bucket" in address]
        self.old.succeeds("state rm", *of_bucket)
        self.old.succeeds("destroy")
        require(not aws("autoscaling").describe_auto_scaling_groups()["AutoScalingGroups"], "the group is left")
        require("OnlyHttps" in aws("s3").get_bucket_policy(Bucket=self.bucket)["Policy"], "the policy is gone")
        require(aws("s3").get_bucket_versioning(Bucket=self.bucket)["Status"] == "Enabled", "it keeps no versions")
        require(self.is_private() and self.has_snapshots(), "it is public, or empty")

    def a_failed_first_deployment_fails_apply(self) -> None:
        self.new.inputs["existing_bucket"] = {"name": self.bucket}
        self.new.use("tried")
        self.require_failed_deployment("new-server", TIMED_OUT)

    def a_slow_first_boot_is_no_failure(self) -> None:
        self.ecs.booting = True
        result = self.new.run("apply")
        self.ecs.booting = False
        require(result.returncode == 0, result.stderr)
        require(self.ecs.by_name["new-server"]["runningCount"] == 3, "no server runs")

    def nothing_is_left_to_plan(self) -> None:
        planned = self.new.planned()
        require(not planned, f"it plans {planned}")

    def disks_and_tasks_have_the_tags(self) -> None:
        tagged = [each["ResourceType"] for each in launch_template("new-server").get("TagSpecifications", [])]
        require("volume" in tagged, "the disks lack them")
        require(self.ecs.by_name["new-server"].get("propagateTags") == "SERVICE", "the tasks lack them")

    def a_new_cluster_restores_from_the_kept_bucket(self) -> None:
        self.delete_owner_of_store()
        with self.agents("new", "restoring") as agents:
            agents.restore_by_hand()
            require(agents.output_on_server("consul", "kv", "get", "kept") == "state", "the key has another value")

    def an_instance_resolves_services_and_other_names(self) -> None:
        script = WORK / "user-data"
        script.write_text(self.new.output("dns"))
        words = ["bin/lib/module/resolve-on-instance", str(script), "consul.service.consul", "vpc.example"]
        self.delete_owner_of_store()
        with self.agents("new", "resolving") as agents:
            agents.restore_by_hand()
            found = agents.output_of(lambda: subprocess.run(words, capture_output=True, text=True, check=False))
        require(found.split() == [ADDRESSES["server"], "10.0.0.9"], f"it finds {found}")

    def the_circuit_breaker_ends_a_deployment_of_a_bad_image(self) -> None:
        self.require_failed_deployment("new-server", TRIPPED, image=BAD_IMAGE)

    def clients_get_no_image_that_fails_on_the_servers(self) -> None:
        self.require_failure_again("new-server", image=BAD_IMAGE)
        require(self.container("new-client")["image"] == self.new.inputs["image"], "the clients have it")

    def the_former_task_definition_stays(self) -> None:
        former = self.ecs.by_name["new-server"]["taskDefinition"]
        self.new.apply(image="registry.example/consul:2")
        require(self.container("new-client")["image"].endswith(":2"), "the clients lack the new image")
        require(former in aws("ecs").list_task_definitions(status="ACTIVE")["taskDefinitionArns"], "it is gone")

    def later_deployments_have_the_circuit_breaker(self) -> None:
        require(self.has_circuit_breaker("new-server"), "it is off")
        require(not self.ecs.circuit_breaker("new-server")["rollback"], "it rolls the servers back")

    def an_outage_fails_no_apply(self) -> None:
        self.ecs.by_name["new-server"]["runningCount"] = 0
        self.new.apply(log_retention_days=14)

    def an_apply_resumes_no_suspended_process(self) -> None:
        with suspended_processes("new-server"):
            self.new.apply()

    def a_standby_client_gets_only_what_has_worked_in_the_first(self) -> None:
        first, second = "new-client", "new-client-standby"
        self.require_failed_deployment(first, TIMED_OUT, standby_client=True)
        require(second not in self.ecs.by_name, "it is created beside a failed deployment")
        self.new.apply(standby_client=True, image="registry.example/consul:3")
        before = self.container(second)
        require(before["secrets"] == self.container(first)["secrets"], "it has other secrets than the first")

        self.require_failed_deployment(first, TIMED_OUT, image=BAD_IMAGE)
        self.require_failure_again(first, image=BAD_IMAGE)
        require(self.container(second) == before, "it gets an image that has failed in the first service")

        self.require_failed_deployment(second, TIMED_OUT)
        self.require_failure_again(second)

        self.new.apply(standby_client=False)

    def a_read_only_root_is_deployed_once(self) -> None:
        self.new.apply(read_only_root=True)
        require(self.container("new-server").get("readonlyRootFilesystem"), "the root is writable")
        self.nothing_is_left_to_plan()

    def tokens_and_the_gossip_key_rotate(self) -> None:
        rotation = {"gossip_key": 2, "management_token": 2, "agent_token": 2, "default_token": 2}
        tokens = {f"CONSUL_ACL_{kind}_TOKEN" for kind in ("MANAGEMENT", "AGENT", "DEFAULT")}
        self.require_rotation(tokens | {"CONSUL_ENCRYPT"}, rotation=rotation)

    def another_datacenter_or_name_is_refused(self) -> None:
        require("ends it" in self.new.run("plan", datacenter="west").stderr, "the datacenter is planned")
        require("ends it" in self.new.run("plan", name="other").stderr, "the name is planned")

    def another_timeout_of_a_hook_replaces_nothing(self) -> None:
        source = WORK / "tried/terraform/instances.tf"
        original = source.read_text()
        require("= 900" in original, "the launch hook's timeout isn't found")
        source.write_text(original.replace("= 900", "= 600"))
        planned = self.new.planned()
        source.write_text(original)
        require("delete" not in planned.get(GROUP, []), "the group is replaced")

    def a_daemon_beside_the_servers_fails_no_plan(self) -> None:
        self.ecs.running_tasks = 6
        result = self.new.run("plan")
        self.ecs.running_tasks = 3
        require(result.returncode == 0, result.stderr)

    def the_group_shrinks_before_the_service(self) -> None:
        self.new.apply(servers=5)
        self.ecs.running_tasks = 5
        require("shrink first" in self.new.run("plan", servers=3).stderr, "both shrink at once")
        self.new.apply(f"-target={MODULE}{GROUP}", servers=3)
        require(self.ecs.by_name["new-server"]["desiredCount"] == 5, "the service has shrunk with the group")
        self.ecs.running_tasks = 3
        self.new.apply()
        require(self.ecs.by_name["new-server"]["desiredCount"] == 3, "the service hasn't shrunk")

    def the_certificate_and_the_authority_rotate(self) -> None:
        rotation = self.new.inputs["rotation"] | {"server_certificate": 2}
        self.require_rotation({"CONSUL_TLS_CERT", "CONSUL_TLS_KEY"}, rotation=rotation)
        self.require_rotation({"CONSUL_TLS_CA"}, certificate_authorities=["1", "2"])
        self.require_rotation({"CONSUL_TLS_CERT"}, certificate_authorities=["2", "1"])
        self.require_rotation({"CONSUL_TLS_CA"}, certificate_authorities=["2"])

    def destroy_leaves_an_existing_bucket_alone(self) -> None:
        self.new.succeeds("destroy")
        require(self.has_snapshots(), "the snapshots are gone")

    def an_image_that_the_plan_does_not_know_is_deployed(self) -> None:
        self.built.use("tried")
        for tag, has_breaker in ((1, False), (2, True), (3, True)):
            self.built.built_image = f"registry.example/built:{tag}"
            self.built.apply()
            require(self.container("built-server")["image"] == self.built.built_image, f"the servers lack image {tag}")
            require(self.has_circuit_breaker("built-server") == has_breaker, f"image {tag} has the wrong circuit breaker")
        planned = self.built.planned()
        require(not planned, f"afterwards it plans {planned}")

    def the_module_and_the_image_are_upgraded_in_one_apply(self) -> None:
        image = "registry.example/consul:2"
        for source, cluster in self.stored.items():
            cluster.use(source)
            cluster.apply()
            earlier = len(self.ecs.deployed())
            servers, clients = f"{cluster.name}-server", f"{cluster.name}-client"
            self.ecs.slow.add(servers)
            self.require_upgrade(cluster, source, image=image)
            deployed = self.ecs.deployed()[earlier:]
            require(deployed == [servers, clients], f"from {source} it deploys {deployed}")
            for service in deployed:
                require(self.container(service)["image"] == image, f"from {source} {service} lacks the new image")

    def require_upgrade_in_place(self, source: str) -> None:
        self.old.use(source)
        self.old.apply()
        # From format 5 on, the circuit breaker is off until the second image. Only then can an upgrade be seen to turn it off.
        if not self.has_circuit_breaker("old-server"):
            self.old.apply(image=f"registry.example/consul:{source}")
        with suspended_processes("old-server"):
            self.require_upgrade(self.old, source)

    def require_upgrade(self, cluster: Cluster, source: str, **changes: object) -> None:
        """Takes a cluster of that format to the module `tried` and to the changed inputs, in one apply."""
        servers = f"{cluster.name}-server"
        secrets = self.secrets(servers)
        template, refreshes = described(servers)["LaunchTemplate"], len(self.refreshed)
        cluster.inputs.update(changes)
        cluster.use("tried")
        planned = cluster.planned()
        deleted = [address for address, actions in planned.items() if "delete" in actions]
        require(all(address.startswith(OF_A_DEPLOYMENT) for address in deleted), f"from {source} it deletes {deleted}")
        # The file that planned() has saved.
        cluster.apply("plan")
        require(len(self.refreshed) == refreshes, f"from {source} it starts an instance refresh")
        unchanged = LAUNCH_TEMPLATE not in planned and described(servers)["LaunchTemplate"] == template
        require(unchanged, f"from {source} it changes the launch template")
        require(self.secrets(servers) == secrets, f"from {source} it changes a secret")
        require(self.has_circuit_breaker(servers), f"from {source} it leaves the servers without the circuit breaker")
        planned = cluster.planned()
        require(not planned, f"after the upgrade from {source} it plans {planned}")

    def require_failed_deployment(self, service: str, reason: str, **changes: object) -> None:
        self.ecs.failing.add(service)
        result = self.new.run("apply", **changes)
        self.ecs.failing.clear()
        require(reason in " ".join(result.stderr.split()), f"apply exits with {result.returncode}: {result.stderr}")

    def require_failure_again(self, service: str, **changes: object) -> None:
        """As when a pipeline repeats the apply whose deployment has failed."""
        result = self.new.run("apply", **changes)
        says_why = f"The deployment of {service} has failed" in " ".join(result.stderr.split())
        require(says_why, f"the second apply exits with {result.returncode}: {result.stderr}")

    def require_rotation(self, variables: set[str], **changes: object) -> None:
        before = self.secrets("new-server")
        self.new.apply(**changes)
        changed = {name for name, value in self.secrets("new-server").items() if value != before[name]}
        require(changed == variables, f"{changes} changes {changed}")

    def has_circuit_breaker(self, service: str) -> bool:
        return bool(self.ecs.circuit_breaker(service).get("enable"))

    def has_snapshots(self) -> bool:
        return any(each["Key"].endswith(".snap") for each in aws("s3").list_objects_v2(Bucket=self.bucket).get("Contents", []))

    def delete_owner_of_store(self) -> None:
        """The manual's step before a restore by hand, if EC2 can't show that the store's cluster is lost."""
        for each in aws("s3").list_objects_v2(Bucket=self.bucket)["Contents"]:
            if each["Key"].rpartition("/")[2] == "cluster":
                aws("s3").delete_object(Bucket=self.bucket, Key=each["Key"])

    def is_private(self) -> bool:
        s3 = aws("s3")
        try:
            return all(s3.get_public_access_block(Bucket=self.bucket)["PublicAccessBlockConfiguration"].values())
        except s3.exceptions.ClientError:
            return False

    def agents(self, cluster: str, directory: str) -> Agents:
        containers = {agent: self.container(f"{cluster}-{agent}") for agent in ADDRESSES}
        for agent, container in containers.items():
            secrets = self.secrets(f"{cluster}-{agent}")
            container["environment"] += [{"name": name, "value": value} for name, value in secrets.items()]
        return Agents(WORK / directory, containers)

    def container(self, service: str) -> Json:
        arn = self.ecs.by_name[service]["taskDefinition"]
        container: Json = aws("ecs").describe_task_definition(taskDefinition=arn)["taskDefinition"]["containerDefinitions"][0]
        return container

    def secrets(self, service: str) -> dict[str, str]:
        """What a new task of the service gets."""
        values = {}
        for secret in self.container(service)["secrets"]:
            arn, version = secret["valueFrom"].split(":::")
            values[secret["name"]] = aws("secretsmanager").get_secret_value(SecretId=arn, VersionId=version)["SecretString"]
        return values


def main() -> int:
    os.environ.clear()
    os.environ.update(ENVIRONMENT)
    shim = Shim()
    shim.start()
    exit_code = 0
    for step in Life(shim).steps():
        name = step.__name__.replace("_", " ")
        try:
            step()
            print(f"ok      {name}", flush=True)
        except AssertionError as failure:
            print(f"FAILED  {name}: {failure}", flush=True)
            exit_code = 1
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
