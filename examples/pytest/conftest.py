"""A pytest fixture that gives each test an empty simulated cluster."""

import json
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
from kubernetes import client, config


class Jobsim:
    """A connection to jobsim-apiserver."""

    def __init__(self, api: client.ApiClient) -> None:
        self.api = api

    def __call__(self, method: str, route: str, body: str = "") -> dict[str, Any]:
        """Call a route under /jobsim/ and return its answer."""
        settings = self.api.configuration
        response = self.api.rest_client.pool_manager.request(
            method,
            f"{settings.host}/jobsim/{route}",
            body=body.encode(),
            headers={"Authorization": settings.auth_settings()["BearerToken"]["value"]},
        )
        answer: dict[str, Any] = json.loads(response.data)
        assert response.status == 200, answer["message"]
        return answer


@pytest.fixture(scope="session")
def jobsim_server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Jobsim]:
    path = str(tmp_path_factory.mktemp("jobsim") / "kubeconfig")
    command = ["jobsim-apiserver", "--kubeconfig", path, "--speed", "0", "--exit-with-stdin"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        assert server.stdout and server.stdout.readline(), "jobsim-apiserver did not start"
        config.load_kube_config(path)  # the default for clients that the code under test creates
        yield Jobsim(client.ApiClient())


@pytest.fixture
def jobsim(jobsim_server: Jobsim) -> Jobsim:
    jobsim_server("POST", "reset")
    return jobsim_server
