apiVersion: jobsim.dev/v1alpha1
kind: Cluster
steps:
- {at: 150m, evict: job/train}
