"""Tests of a Job, with the official Kubernetes client."""

from conftest import Jobsim
from kubernetes import client, watch

SECOND = 10**9  # durations in answers are nanoseconds


def submit(backoff_limit: int) -> None:
    """Stand in for the code under test."""
    container = client.V1Container(name="main", image="example.com/migrate:1")
    pod = client.V1PodSpec(restart_policy="Never", containers=[container])
    spec = client.V1JobSpec(backoff_limit=backoff_limit, template=client.V1PodTemplateSpec(spec=pod))
    job = client.V1Job(metadata=client.V1ObjectMeta(name="migrate"), spec=spec)
    client.BatchV1Api().create_namespaced_job("default", job)


def status() -> client.V1JobStatus:
    return client.BatchV1Api().read_namespaced_job("migrate", "default").status


def test_fails_twice_then_succeeds(jobsim: Jobsim) -> None:
    jobsim("PUT", "workload", "fail after 5s x2, succeed after 1m")
    submit(backoff_limit=3)

    jobsim("POST", "advance?for=10s")
    assert (status().failed, status().active) == (1, None)  # in the first back-off

    jobsim("POST", "advance?until=done")
    assert (status().failed, status().succeeded) == (2, 1)
    runs = jobsim("GET", "result/default/migrate")["runs"]
    assert [run["wait"] / SECOND for run in runs] == [0, 10, 20]


def test_reaches_the_limit(jobsim: Jobsim) -> None:
    jobsim("PUT", "workload", "exit 3 after 5s")
    submit(backoff_limit=2)

    jobsim("POST", "advance?until=done")
    assert status().failed == 3
    result = jobsim("GET", "result/default/migrate")
    assert (result["status"], result["reason"]) == ("Failed", "BackoffLimitExceeded")
    assert "backoffLimit" in "\n".join(result["explanation"])


def test_survives_a_lost_node(jobsim: Jobsim) -> None:
    jobsim("POST", "reset", "{apiVersion: jobsim.dev/v1alpha1, kind: Cluster, nodes: [{name: east}, {name: west}]}")
    jobsim("PUT", "workload", "succeed after 20m")
    submit(backoff_limit=1)

    jobsim("POST", "advance?for=1m")
    jobsim("POST", "step", "{loseNode: east}")
    jobsim("POST", "advance?until=done")
    pods = client.CoreV1Api().list_namespaced_pod("default").items
    assert [pod.spec.node_name for pod in pods if pod.status.phase == "Succeeded"] == ["west"]
    assert jobsim("GET", "result/default/migrate")["status"] == "Running"  # the first pod is still terminating

    jobsim("POST", "step", "{removeNode: east}")
    jobsim("POST", "advance?until=done")
    assert jobsim("GET", "result/default/migrate")["status"] == "Complete"


def test_code_that_blocks(jobsim: Jobsim) -> None:
    jobsim("PUT", "workload", "succeed after 10m")
    jobsim("POST", "speed?factor=6000")
    submit(backoff_limit=0)

    events = watch.Watch().stream(client.BatchV1Api().list_namespaced_job, "default", timeout_seconds=60)
    assert any(event["object"].status.succeeded for event in events)


def test_reset_ends_watches(jobsim: Jobsim) -> None:
    submit(backoff_limit=0)
    events = watch.Watch().stream(client.BatchV1Api().list_namespaced_job, "default", timeout_seconds=3600)
    assert next(events)["type"] == "ADDED"

    jobsim("POST", "reset")
    assert list(events) == []
