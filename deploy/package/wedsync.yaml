# Configuration of the wedsync service. After changing it, run:
#   wedsync config check -c /etc/wedsync/wedsync.yaml && systemctl restart wedsync
# For logging.level and alerts, "systemctl reload wedsync" is enough.
# "wedsync config example" prints every setting with its default and description.

data: /var/lib/wedsync

http:
  addr: 127.0.0.1:8080
