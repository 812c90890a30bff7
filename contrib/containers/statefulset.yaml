# Three registrars in Kubernetes. A registrar with an empty volume waits until
# you create the registry in it or invite it: see doc/guides/containers.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: e164d
spec:
  replicas: 3
  serviceName: e164d-peers
  # A registrar may need the others to become ready.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app: e164d}
  template:
    metadata:
      labels: {app: e164d}
      annotations: {kubectl.kubernetes.io/default-container: e164d}
    spec:
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10164
        runAsGroup: 10164
        fsGroup: 10164
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: e164d}
      containers:
        - name: e164d
          image: &image registry.example/e164d  # where you pushed it
          command:
            - e164d
            - --config=/etc/e164d/e164d.yaml
            - --set=registrar=$(POD)
            - --set=advertise=$(POD).e164d-peers:7300
            - --set=listen.peer=[0.0.0.0:7300,"[::]:7300"]
            - --set=threads=2
            - --join=/tmp/invitation
          env: &env
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          # No liveness probe: a restart does not help a registrar that is
          # waiting for an invitation or catching up.
          # For the same reason, this probe never gives up. It stops a rollout
          # at a registrar that has not caught up with a leader.
          startupProbe:
            httpGet: {scheme: HTTPS, port: 8443, path: /readyz}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2147483647
          # Not /readyz: DNS and reads must go on without a quorum.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: 8443, path: /healthz}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 250m, memory: 512Mi}
          securityContext: &confined
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: state, mountPath: /var/lib/e164d}
            - {name: tmp, mountPath: /tmp}
        # Warns subscribers of port orders. It idles in all pods but the first,
        # since each would send every notice.
        - name: notify
          image: *image
          command:
            - sh
            - -c
            - |
              [ "$POD" != e164d-0 ] || exec "$0" "$@"
              trap 'exit 0' TERM
              echo "$0 runs in e164d-0"
              sleep infinity & wait
            - e164-notify
            - --socket=/var/lib/e164d/control.sock
            - --state=/var/lib/e164-notify
          args:  # enter your own
            - --console=https://registry.example.net
            - --mail-from=registry@example.net
            - --smtp=mail.example.net
          env: *env
          securityContext: *confined
          volumeMounts:
            - {name: notify, mountPath: /var/lib/e164-notify}
            - {name: state, mountPath: /var/lib/e164d, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
    - metadata:
        name: notify
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
---
# The names by which the registrars find each other, also before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: e164d-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: e164d}
  ports:
    - {name: peer, port: 7300}
---
# For clients. Each stays with one registrar, and so reads its own changes.
apiVersion: v1
kind: Service
metadata:
  name: e164d
spec:
  # To publish it, uncomment both lines. The second keeps clients' addresses.
  # type: LoadBalancer
  # externalTrafficPolicy: Local
  ipFamilyPolicy: PreferDualStack
  selector: {app: e164d}
  sessionAffinity: ClientIP
  ports:
    - {name: dns, port: 53, targetPort: 5300, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: 5300}
    - {name: https, port: 443, targetPort: 8443}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: e164d
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: e164d}
