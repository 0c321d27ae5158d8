# Three nodes on one machine, as in kind, minikube or k3s. They survive the loss of a pod, but not of the machine.
# They need 1.5 GiB of memory in all, and rights in only one namespace.
antiAffinity:
  mode: preferred
rolloutPolicy:
  create: false
resources:
  requests:
    cpu: 100m
    memory: 512Mi
  limits:
    memory: 512Mi
persistence:
  size: 2Gi
