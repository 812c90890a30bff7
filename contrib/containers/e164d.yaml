# The configuration in the image. Change it with --set, or mount your own.
registrar: r1
# Not the volume itself, whose owner and mode the container engine chooses.
state: /var/lib/e164d/state
listen:
  dns: [0.0.0.0:5300, "[::]:5300"]
  https: [0.0.0.0:8443, "[::]:8443"]
  # On the volume, so that the root file system can be read-only.
  control: /var/lib/e164d/control.sock
