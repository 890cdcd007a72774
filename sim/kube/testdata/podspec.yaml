# A pod spec with every type of volume and probe. It spells out defaults and empty values,
# which client-go's types do not keep.
restartPolicy: Never
hostNetwork: false
nodeSelector: {}
imagePullSecrets: []
os: {name: linux}
readinessGates: [{conditionType: example.com/ready}]
resourceClaims: [{name: gpu, resourceClaimName: gpu, resourceClaimTemplateName: null}]
securityContext: {seLinuxOptions: {level: "s0:c1", user: ""}}
initContainers:
- name: proxy
  image: proxy:1
  restartPolicy: Always
  startupProbe: {grpc: {port: 9000}}
  livenessProbe: {httpGet: {port: 9001, httpHeaders: []}}
  readinessProbe: {tcpSocket: {port: 9001, host: ""}}
containers:
- name: main
  image: report:1
  args: []
  tty: false
  ports: [{name: http, containerPort: 8080}]
  env:
  - {name: EMPTY, value: ""}
  - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
  resources: {requests: {cpu: 0.5, memory: 1024Mi, ephemeral-storage: 0}, limits: {}}
  resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
  securityContext: {seLinuxOptions: {type: ""}, capabilities: {add: []}}
  startupProbe: {exec: {command: ["true"]}}
  livenessProbe: {httpGet: {path: /healthz, port: http}}
  readinessProbe: {tcpSocket: {port: http}}
  lifecycle: {postStart: {httpGet: {port: http}}, preStop: {sleep: {seconds: 1}}}
  volumeMounts: [{name: azure-file, mountPath: /out, readOnly: false}]
volumes:
- {name: azure-file, azureFile: {secretName: storage, shareName: reports, readOnly: false}}
- {name: aws, awsElasticBlockStore: {volumeID: id, partition: 0, readOnly: false}}
- {name: azure-disk, azureDisk: {diskName: disk, diskURI: "https://example.com/disk.vhd", readOnly: false}}
- {name: cephfs, cephfs: {monitors: [ceph], readOnly: false}}
- {name: cinder, cinder: {volumeID: id, readOnly: false}}
- {name: config, configMap: {name: config, items: [], optional: false}}
- {name: csi, csi: {driver: csi.example.com, readOnly: false, volumeAttributes: {}}}
- {name: downward, downwardAPI: {items: [{path: cpu, resourceFieldRef: {containerName: main, resource: limits.cpu}}]}}
- {name: empty, emptyDir: {medium: "", sizeLimit: 0}}
- {name: fc, fc: {wwids: [id], targetWWNs: [], readOnly: false}}
- {name: flex, flexVolume: {driver: example/flex, options: {}, readOnly: false}}
- {name: flocker, flocker: {datasetName: data, datasetUUID: ""}}
- {name: gce, gcePersistentDisk: {pdName: disk, readOnly: false}}
- {name: git, gitRepo: {repository: "https://example.com/a?b&c", revision: ""}}
- {name: gluster, glusterfs: {endpoints: gluster, path: data, readOnly: false}}
- {name: host, hostPath: {path: /tmp, type: ""}}
- {name: image, image: {reference: "data:1"}}
- {name: iscsi, iscsi: {targetPortal: portal, iqn: "iqn.2001-04.com.example:disk", readOnly: false}}
- {name: nfs, nfs: {server: nfs, path: /, readOnly: false}}
- {name: photon, photonPersistentDisk: {pdID: id, fsType: ""}}
- {name: portworx, portworxVolume: {volumeID: id, readOnly: false}}
- {name: pvc, persistentVolumeClaim: {claimName: data, readOnly: false}}
- {name: quobyte, quobyte: {registry: "registry:7861", volume: data, readOnly: false}}
- {name: rbd, rbd: {monitors: [ceph], image: data, readOnly: false}}
- {name: scaleio, scaleIO: {gateway: gateway, system: system, volumeName: data, sslEnabled: false}}
- {name: secret, secret: {secretName: secret, optional: false}}
- {name: storageos, storageos: {volumeName: data, readOnly: false}}
- {name: vsphere, vsphereVolume: {volumePath: data, fsType: ""}}
- name: ephemeral
  ephemeral:
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
        dataSource: {kind: PersistentVolumeClaim, name: data}
        dataSourceRef: {kind: PersistentVolumeClaim, name: data}
- name: projected
  projected:
    sources:
    - serviceAccountToken: {path: token, audience: ""}
    - clusterTrustBundle: {signerName: example.com/ca, labelSelector: {matchLabels: {}}, path: ca}
    - podCertificate: {signerName: example.com/ca, keyType: ED25519, credentialBundlePath: bundle, keyPath: ""}
