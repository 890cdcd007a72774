# A large sweep as an Indexed Job. Each index runs one shard, with --shard INDEX/8, and
# writes shard-INDEX.json to a shared volume. The controller gives each pod its index
# in JOB_COMPLETION_INDEX.
#
#   podman build -f examples/jobsim/Containerfile -t registry.example/jobsim:dev .
#   kubectl create configmap sweep-scenario --from-file=examples/manifests/flaky.yaml \
#     --from-file=examples/manifests/flaky.workload.yaml
#   kubectl apply -f examples/manifests/sweep.yaml
#   kubectl wait --for=condition=Complete --timeout=2h job/sweep
#   jobsim merge shard-*.json        # where the volume is mounted
#
# The claim sweep-results must exist, and must allow several pods (ReadWriteMany).
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 4
  # A failed shard is retried alone, and gives the same result.
  backoffLimitPerIndex: 2
  template:
    spec:
      # Never keeps the failed pods and their logs.
      restartPolicy: Never
      containers:
      - name: jobsim
        image: registry.example/jobsim:dev
        args:
        - sweep
        - --runs=10000000
        - --vary=backoffLimit=0..10
        - --shard=$(JOB_COMPLETION_INDEX)/8
        - -o=json
        - --to=/results/shard-$(JOB_COMPLETION_INDEX).json
        - /scenario/flaky.yaml
        volumeMounts:
        - {name: scenario, mountPath: /scenario}
        - {name: results, mountPath: /results}
      volumes:
      - name: scenario
        configMap: {name: sweep-scenario}
      - name: results
        persistentVolumeClaim: {claimName: sweep-results}
