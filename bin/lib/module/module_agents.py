"""A real server and a client, started from the module's task definitions, for bin/module-life."""

import os
import subprocess
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Self

from moto_shim import Json

ADDRESSES = {"server": "127.0.0.2", "client": "127.0.0.1"}
# moto's instances run nothing, so the agents do without EC2.
NEEDS_EC2 = ("TAG_", "CONSUL_AUTOSCALING_GROUP", "CONSUL_LAUNCH_HOOK", "CONSUL_TERMINATION_HOOK")
PATIENCE_SECONDS = 240


class Agents:
    """Both run until the `with` ends."""

    def __init__(self, directory: Path, containers: dict[str, Json]) -> None:
        """Each container is that of a task definition, with its secrets among the environment."""
        self._directory = directory
        self._containers = containers
        self._processes: list[subprocess.Popen[bytes]] = []

    def __enter__(self) -> Self:
        self._directory.mkdir()
        for agent, container in self._containers.items():
            with (self._directory / f"{agent}.log").open("w") as log:
                words = ["consul-launcher", "run", *container["command"], f"-node={agent}"]
                self._processes.append(subprocess.Popen(words, env=self._environment(agent), stdout=log, stderr=log))
        return self

    def __exit__(self, *_: object) -> None:
        for process in reversed(self._processes):
            process.terminate()
            process.wait()

    def output_on_server(self, *words: str) -> str:
        """Runs a command with the management token until it succeeds."""
        environment = self._environment("server")
        environment["CONSUL_HTTP_ADDR"] = f"{ADDRESSES['server']}:8500"
        environment["CONSUL_HTTP_TOKEN"] = str(uuid.UUID(environment["CONSUL_ACL_MANAGEMENT_TOKEN"]))
        return self.output_of(lambda: subprocess.run(words, env=environment, capture_output=True, text=True, check=False))

    def restore_by_hand(self) -> None:
        """Without EC2, a new server that finds snapshots waits for a person, and has no leader until then."""
        self.output_on_server("consul-launcher", "snapshot", "restore", "--yes", "latest")

    def output_of(self, attempt: Callable[[], subprocess.CompletedProcess[str]]) -> str:
        """Repeats the attempt until it succeeds."""
        end = time.monotonic() + PATIENCE_SECONDS
        while (result := attempt()).returncode != 0:
            if time.monotonic() > end or any(process.poll() is not None for process in self._processes):
                logs = "".join(log.read_text()[-3000:] for log in self._directory.glob("*.log"))
                raise AssertionError(f"{result}\n{logs}")
            time.sleep(1)
        return result.stdout.strip()

    def _environment(self, agent: str) -> dict[str, str]:
        given = {each["name"]: each["value"] for each in self._containers[agent]["environment"]}
        environment = dict(os.environ) | {name: value for name, value in given.items() if not name.startswith(NEEDS_EC2)}
        for kind in ("DATA", "CONFIG"):
            path = self._directory / agent / kind.lower()
            path.mkdir(parents=True, exist_ok=True)
            environment[f"CONSUL_{kind}_DIR"] = str(path)
        if agent == "server":
            environment["BOOTSTRAP_EXPECT"] = "1"
        return environment | {
            "CONSUL_METADATA": "none",
            "CONSUL_DISABLE_PERM_MGMT": "1",
            "CONSUL_BIND": f"-bind={ADDRESSES[agent]}",
            "CONSUL_CLIENT": f"-client={ADDRESSES[agent]}",
            "CONSUL_RETRY_JOIN": ADDRESSES["server"],
        }
