package disksync

import "testing"

func TestUnsafeMount(t *testing.T) {
	t.Parallel()
	const mounts = `/dev/a / ext4 rw,relatime 0 0
/dev/b /srv xfs rw 0 0
/dev/c /srv/safe ext4 rw,data=ordered 0 0
/dev/d /mnt/fast\040disk ext4 rw,noauto_da_alloc 0 0
/dev/e /var/lib btrfs rw 0 0
host:/x /var/lib nfs4 rw 0 0
`
	for dir, want := range map[string]string{
		"/data": "", "/srv": "xfs", "/srv/wedsync": "xfs", "/srv2": "", "/srv/safe/data": "", "/srv/safer": "xfs",
		"/mnt/fast disk/data": "ext4 with noauto_da_alloc", "/var/lib/wedsync": "nfs4",
	} {
		if got := unsafeMount(mounts, dir); got != want {
			t.Errorf("%s: got %q, want %q", dir, got, want)
		}
	}
	if got := unsafeMount("", "/data"); got != "" {
		t.Errorf("without a list of mounts: got %q", got)
	}
}
