# A kubelet restart resets the back-off for image pulls.
#
# The kubelet keeps this back-off in memory. Here it has grown to 2m40s when the
# kubelet restarts at 4m. The kubelet retries the pull immediately, and the
# back-off starts again at 10s.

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
