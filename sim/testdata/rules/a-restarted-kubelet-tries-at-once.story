# A restarted kubelet tries at once what has failed.
#
# A kubelet keeps in memory how often an image could not be pulled, and when it is to try again. A new process
# knows nothing of that. So it tries at once, and waits 10 s after that, as after the first time.

cluster names=numbered

do imageCannotBePulled

job image
----
job.batch/image created

run 4m
----
4m0s: now

why pod/image-00001
----
0s: ImagePullBackOff: the image of container main is pulled again 10s after the pull failed
10s: ImagePullBackOff: the image of container main is pulled again 20s after the pull failed
30s: ImagePullBackOff: the image of container main is pulled again 40s after the pull failed
1m10s: ImagePullBackOff: the image of container main is pulled again 1m20s after the pull failed
2m30s: ImagePullBackOff: the image of container main is pulled again 2m40s after the pull failed

node restart-kubelet node-1

run 30s
----
4m30s: now

why pod/image-00001 from=3m
----
4m0s: ImagePullBackOff: the image of container main is pulled again 10s after the pull failed
4m10s: ImagePullBackOff: the image of container main is pulled again 20s after the pull failed
4m30s: ImagePullBackOff: the image of container main is pulled again 40s after the pull failed
