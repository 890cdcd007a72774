apply -f annotated/b.yaml
apply -f annotated/a.yaml
run
expect job/b duration=10m1s
