# The first two pods fail with an ordinary error, and the third exits with 42.
apiVersion: jobsim.dev/v1alpha1
kind: Workload
metadata:
  name: careful
rules:
- job: careful
  run:
    attempts:
    - {attempts: 1-2, run: fail after 3s}
    - {attempts: 3-3, run: exit 42 after 3s}
    - {attempts: 4-, run: succeed after 30s}
