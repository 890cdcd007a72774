# A large sweep as an Indexed Job. Each index runs one shard, with --shard INDEX/8, and
# writes shard-INDEX.json to a shared volume. The controller gives each pod its index
# in JOB_COMPLETION_INDEX.
#
# The claim sweep-results must exist, and must allow several pods (ReadWriteMany).
# In a clone of the repository, build the image, and push it to a registry that your
# cluster can read:
#
#   IMAGE=registry.example/jobsim:dev
#   podman build -f examples/jobsim/Containerfile -t "$IMAGE" .
#   podman push "$IMAGE"
#
# Run the Job. kubectl wait does not notice if the Job fails, so it needs a timeout:
#
#   kubectl create configmap sweep-scenario --from-file=examples/manifests/flaky.yaml \
#     --from-file=examples/manifests/flaky.workload.yaml
#   sed "s|registry.example/jobsim:dev|$IMAGE|" examples/manifests/sweep.yaml | kubectl apply -f -
#   kubectl wait --for=condition=Complete --timeout=2h job/sweep
#
# To copy the shards from the volume, apply this temporary pod:
#
#   apiVersion: v1
#   kind: Pod
#   metadata: {name: sweep-results}
#   spec:
#     restartPolicy: Never
#     containers:
#     - name: files
#       image: busybox
#       command: [sleep, "3600"]
#       volumeMounts: [{name: results, mountPath: /results}]
#     volumes: [{name: results, persistentVolumeClaim: {claimName: sweep-results}}]
#
# Merge the shards with the release of jobsim from which you built the image. In the
# printed jobsim run commands, replace /scenario/flaky.yaml with your own path.
#
#   kubectl wait --for=condition=Ready --timeout=5m pod/sweep-results
#   kubectl cp sweep-results:/results results
#   go run ./examples/jobsim merge --fail-on-warning results/shard-*.json
#
# After a successful merge, clean up, or the next sweep will not run:
#
#   kubectl exec sweep-results -- sh -c 'rm /results/shard-*.json'
#   kubectl delete pod/sweep-results job/sweep configmap/sweep-scenario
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
