"""The notifier, e164-notify(8). ../README.md says which module does what."""
