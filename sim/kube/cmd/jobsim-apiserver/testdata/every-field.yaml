# Valid Jobs that together set every field of every type in a Job. One Job cannot, because some fields exclude others.
# No value is false, zero or empty, since the server may leave out such a value.
apiVersion: batch/v1
kind: Job
metadata:
  name: job-spec
  generateName: job-
  namespace: default
  labels: {app: report}
  annotations: {note: text}
  finalizers: [example.com/keep]
  ownerReferences: [{apiVersion: example.com/v1, kind: Report, name: sales, uid: abc, controller: true, blockOwnerDeletion: true}]
spec:
  parallelism: 2
  completions: 3
  completionMode: Indexed
  activeDeadlineSeconds: 600
  backoffLimit: 4
  backoffLimitPerIndex: 1
  maxFailedIndexes: 1
  ttlSecondsAfterFinished: 60
  suspend: true
  podReplacementPolicy: Failed
  managedBy: example.com/queue
  manualSelector: true
  selector: {matchLabels: {app: report}, matchExpressions: [{key: app, operator: In, values: [report]}]}
  podFailurePolicy:
    rules:
    - {action: FailJob, onExitCodes: {containerName: main, operator: In, values: [2]}}
    - {action: Ignore, onPodConditions: [{type: DisruptionTarget, status: "True"}]}
  successPolicy: {rules: [{succeededIndexes: 0-1, succeededCount: 1}]}
  scheduling:
    schedulingPolicy: {gang: {minCount: 2}}
    schedulingConstraints: {topology: [{key: zone}]}
    disruptionMode: {all: {}}
    resourceClaims: [{name: a, resourceClaimName: gpu}, {name: b, resourceClaimTemplateName: gpu}]
  template:
    metadata: {labels: {app: report}}
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "report:1"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: host}
spec:
  scheduling: {schedulingPolicy: {basic: {}}, disruptionMode: {single: {}}}
  template:
    spec:
      restartPolicy: Never
      nodeName: node-1
      hostNetwork: true
      hostPID: true
      hostIPC: true
      setHostnameAsFQDN: true
      securityContext:
        windowsOptions: {gmsaCredentialSpecName: account, gmsaCredentialSpec: "{}", runAsUserName: report, hostProcess: true}
      containers:
      - {name: main, image: "report:1", securityContext: {privileged: true, windowsOptions: {runAsUserName: report}}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: pod-spec}
spec:
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 5
      activeDeadlineSeconds: 60
      serviceAccountName: runner
      serviceAccount: runner
      automountServiceAccountToken: true
      shareProcessNamespace: true
      enableServiceLinks: true
      hostUsers: true
      imagePullSecrets: [{name: registry}]
      hostname: report
      hostnameOverride: report.example.com
      subdomain: reports
      hostAliases: [{ip: 192.0.2.1, hostnames: [db]}]
      dnsPolicy: None
      dnsConfig: {nameservers: [192.0.2.2], searches: [example.com], options: [{name: ndots, value: "2"}]}
      os: {name: linux}
      runtimeClassName: sandbox
      overhead: {cpu: 100m}
      resources: {limits: {cpu: "2"}}
      resourceClaims: [{name: a, resourceClaimName: gpu}, {name: b, resourceClaimTemplateName: gpu}]
      readinessGates: [{conditionType: example.com/ready}]
      evictionResponders: [{name: example.com/drain, priority: 1000}]
      schedulerName: other
      schedulingGates: [{name: example.com/quota}]
      schedulingGroup: {podGroupName: reports}
      priorityClassName: high
      priority: 10
      preemptionPolicy: Never
      nodeSelector: {pool: batch}
      tolerations: [{key: pool, operator: Equal, value: batch, effect: NoExecute, tolerationSeconds: 60}]
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: zone
        whenUnsatisfiable: DoNotSchedule
        labelSelector: {matchLabels: {app: report}}
        minDomains: 2
        nodeAffinityPolicy: Honor
        nodeTaintsPolicy: Honor
        matchLabelKeys: [version]
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [node-1]}]}]
          preferredDuringSchedulingIgnoredDuringExecution:
          - {weight: 1, preference: {matchExpressions: [{key: pool, operator: In, values: [batch]}]}}
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: zone
            labelSelector: {matchLabels: {app: db}}
            namespaces: [shop]
            namespaceSelector: {matchLabels: {team: shop}}
            matchLabelKeys: [version]
            mismatchLabelKeys: [tenant]
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: zone}}]
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone}]
          preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: zone}}]
      securityContext:
        runAsUser: 1000
        runAsGroup: 1000
        runAsNonRoot: true
        supplementalGroups: [2000]
        supplementalGroupsPolicy: Strict
        fsGroup: 2000
        fsGroupChangePolicy: OnRootMismatch
        sysctls: [{name: kernel.shm_rmid_forced, value: "1"}]
        seLinuxOptions: {user: user_u, role: user_r, type: container_t, level: s0}
        seLinuxChangePolicy: Recursive
        seccompProfile: {type: Localhost, localhostProfile: report.json}
        appArmorProfile: {type: Localhost, localhostProfile: report}
      containers: [{name: main, image: "report:1", resources: {claims: [{name: a, request: gpu}]}}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: containers}
spec:
  template:
    spec:
      restartPolicy: Never
      os: {name: linux}
      volumes: [{name: scratch, emptyDir: {}}, {name: disk, persistentVolumeClaim: {claimName: disk}}]
      initContainers:
      - name: proxy
        image: "proxy:1"
        restartPolicy: Always
        startupProbe: {grpc: {port: 9000, service: health, mode: TLS}}
        lifecycle: {postStart: {httpGet: {port: 9001}}, preStop: {tcpSocket: {port: 9001}}}
      containers:
      - name: main
        image: "report:1"
        imagePullPolicy: Always
        command: [report]
        args: [--all]
        workingDir: /work
        stdin: true
        stdinOnce: true
        tty: true
        terminationMessagePath: /work/message
        terminationMessagePolicy: FallbackToLogsOnError
        ports: [{name: http, containerPort: 8080, hostPort: 8080, protocol: TCP, hostIP: 127.0.0.1}]
        envFrom: [{prefix: APP_, configMapRef: {name: app, optional: true}}, {secretRef: {name: app, optional: true}}]
        env:
        - {name: A, value: text}
        - {name: B, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.name}}}
        - {name: C, valueFrom: {resourceFieldRef: {containerName: main, resource: limits.cpu, divisor: 1m}}}
        - {name: D, valueFrom: {configMapKeyRef: {name: app, key: d, optional: true}}}
        - {name: E, valueFrom: {secretKeyRef: {name: app, key: e, optional: true}}}
        - {name: F, valueFrom: {fileKeyRef: {volumeName: scratch, path: env, key: f, optional: true}}}
        resources: {requests: {cpu: 500m}, limits: {cpu: "1"}}
        resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
        restartPolicy: Never
        restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [42]}}]
        volumeMounts:
        - {name: scratch, mountPath: /a, subPath: a, readOnly: true, recursiveReadOnly: Enabled, mountPropagation: None}
        - {name: scratch, mountPath: /b, subPathExpr: $(A), bindMountOptions: [noexec]}
        volumeDevices: [{name: disk, devicePath: /dev/disk}]
        startupProbe: {exec: {command: ["true"]}}
        readinessProbe: {tcpSocket: {port: http, host: localhost}}
        livenessProbe:
          httpGet: {path: /healthz, port: 8080, host: localhost, scheme: HTTP, protocol: HTTP1, httpHeaders: [{name: Accept, value: text/plain}]}
          initialDelaySeconds: 2
          timeoutSeconds: 2
          periodSeconds: 5
          successThreshold: 1
          failureThreshold: 5
          terminationGracePeriodSeconds: 5
        lifecycle: {postStart: {exec: {command: ["true"]}}, preStop: {sleep: {seconds: 1}}, stopSignal: SIGINT}
        securityContext:
          capabilities: {add: [NET_ADMIN], drop: [ALL]}
          runAsUser: 1000
          runAsGroup: 1000
          runAsNonRoot: true
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: true
          procMount: Default
          seLinuxOptions: {level: s0}
          seccompProfile: {type: RuntimeDefault}
          appArmorProfile: {type: RuntimeDefault}
---
apiVersion: batch/v1
kind: Job
metadata: {name: volumes}
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{name: main, image: "report:1"}]
      volumes:
      - {name: aws, awsElasticBlockStore: {volumeID: id, fsType: ext4, partition: 1, readOnly: true}}
      - name: azure-disk
        azureDisk: {diskName: disk, diskURI: "https://example.com/disk.vhd", cachingMode: None, fsType: ext4, readOnly: true, kind: Shared}
      - {name: azure-file, azureFile: {secretName: storage, shareName: reports, readOnly: true}}
      - {name: cephfs, cephfs: {monitors: [ceph], path: /data, user: report, secretFile: /key, secretRef: {name: key}, readOnly: true}}
      - {name: cinder, cinder: {volumeID: id, fsType: ext4, readOnly: true, secretRef: {name: key}}}
      - {name: claim, persistentVolumeClaim: {claimName: data, readOnly: true}}
      - name: config
        configMap: {name: app, items: [{key: a, path: a, mode: 256, user: 1000}], defaultMode: 256, optional: true, defaultUser: 1000}
      - {name: csi, csi: {driver: csi.example.com, readOnly: true, fsType: ext4, volumeAttributes: {a: b}, nodePublishSecretRef: {name: key}}}
      - name: downward
        downwardAPI:
          defaultMode: 256
          defaultUser: 1000
          items:
          - {path: name, fieldRef: {fieldPath: metadata.name}, mode: 256, user: 1000}
          - {path: cpu, resourceFieldRef: {containerName: main, resource: limits.cpu}}
      - {name: empty, emptyDir: {medium: Memory, sizeLimit: 1Gi, mode: 448}}
      - {name: fc-targets, fc: {targetWWNs: [id], lun: 1, fsType: ext4, readOnly: true}}
      - {name: fc-ids, fc: {wwids: [id]}}
      - {name: flex, flexVolume: {driver: example/flex, fsType: ext4, secretRef: {name: key}, readOnly: true, options: {a: b}}}
      - {name: flocker-name, flocker: {datasetName: data}}
      - {name: flocker-id, flocker: {datasetUUID: id}}
      - {name: gce, gcePersistentDisk: {pdName: disk, fsType: ext4, partition: 1, readOnly: true}}
      - {name: git, gitRepo: {repository: "https://example.com/report", revision: main, directory: src}}
      - {name: gluster, glusterfs: {endpoints: gluster, path: data, readOnly: true}}
      - {name: host, hostPath: {path: /tmp, type: Directory}}
      - {name: image, image: {reference: "data:1", pullPolicy: Always}}
      - name: iscsi
        iscsi:
          targetPortal: portal
          portals: [other]
          iqn: iqn.2001-04.com.example:disk
          initiatorName: iqn.2001-04.com.example:node
          iscsiInterface: tcp
          lun: 1
          fsType: ext4
          readOnly: true
          chapAuthDiscovery: true
          chapAuthSession: true
          secretRef: {name: key}
      - {name: nfs, nfs: {server: nfs, path: /, readOnly: true}}
      - {name: photon, photonPersistentDisk: {pdID: id, fsType: ext4}}
      - {name: portworx, portworxVolume: {volumeID: id, fsType: ext4, readOnly: true}}
      - {name: quobyte, quobyte: {registry: "registry:7861", volume: data, readOnly: true, user: report, group: reports, tenant: shop}}
      - name: rbd
        rbd: {monitors: [ceph], image: data, fsType: ext4, pool: data, user: report, keyring: /key, secretRef: {name: key}, readOnly: true}
      - name: scaleio
        scaleIO:
          gateway: gateway
          system: system
          secretRef: {name: key}
          sslEnabled: true
          protectionDomain: domain
          storagePool: pool
          storageMode: ThickProvisioned
          volumeName: data
          fsType: ext4
          readOnly: true
      - {name: secret, secret: {secretName: app, items: [{key: a, path: a}], defaultMode: 256, optional: true, defaultUser: 1000}}
      - {name: storageos, storageos: {volumeName: data, volumeNamespace: shop, fsType: ext4, readOnly: true, secretRef: {name: key}}}
      - {name: vsphere, vsphereVolume: {volumePath: data, fsType: ext4, storagePolicyName: fast, storagePolicyID: id}}
      - name: ephemeral
        ephemeral:
          volumeClaimTemplate:
            metadata: {labels: {app: report}}
            spec:
              accessModes: [ReadWriteOnce]
              selector: {matchLabels: {app: report}}
              resources: {requests: {storage: 1Gi}, limits: {storage: 2Gi}}
              volumeName: data
              storageClassName: fast
              volumeMode: Filesystem
              volumeAttributesClassName: fast
              dataSource: {apiGroup: example.com, kind: Backup, name: data}
      - name: ephemeral-from-another-namespace
        ephemeral:
          volumeClaimTemplate:
            spec:
              accessModes: [ReadWriteOnce]
              resources: {requests: {storage: 1Gi}}
              dataSourceRef: {apiGroup: example.com, kind: Backup, name: data, namespace: shop}
      - name: projected
        projected:
          defaultMode: 256
          defaultUser: 1000
          sources:
          - secret: {name: app, items: [{key: a, path: a}], optional: true}
          - configMap: {name: app, items: [{key: b, path: b}], optional: true}
          - downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}
          - serviceAccountToken: {audience: api, expirationSeconds: 600, path: token, user: 1000}
          - clusterTrustBundle: {name: ca, optional: true, path: ca, user: 1000}
          - clusterTrustBundle: {signerName: example.com/ca, labelSelector: {matchLabels: {a: b}}, path: more}
          - podCertificate: {signerName: example.com/ca, keyType: ED25519, credentialBundlePath: bundle, maxExpirationSeconds: 3600, user: 1000}
          - podCertificate: {signerName: example.com/ca, keyType: ED25519, keyPath: key, certificateChainPath: chain, userAnnotations: {example.com/a: b}}
