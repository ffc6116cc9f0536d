package memlimit

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
)

// noLimitBytes is beyond any machine. Version 1 of cgroups reports "no limit" as a larger number.
const noLimitBytes = 1 << 60

// FromCgroup returns the lowest limit of this process's cgroup and its parents, or 0 if there is none.
// root is the root of the file system. Docker, Kubernetes and systemd set such limits.
func FromCgroup(root fs.FS) Limit {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // other systems than Linux have none
	var limits []Limit
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":") // a line is "number:controllers:group"
		controllers, group, _ := strings.Cut(rest, ":")
		switch {
		case controllers == "": // version 2. Above memory.high, the kernel throttles the process
			limits = append(limits, readLimits(root, "sys/fs/cgroup", group, "memory.max", "")...)
			limits = append(limits, readLimits(root, "sys/fs/cgroup", group, "memory.high", "")...)
		case slices.Contains(strings.Split(controllers, ","), "memory"):
			const mountPoint = "sys/fs/cgroup/memory"
			limits = append(limits, readLimits(root, mountPoint, group, "memory.limit_in_bytes", "")...)
			// A container cannot see the folders of its parents, such as a task of Amazon ECS. This line includes them.
			limits = append(limits, readLimits(root, mountPoint, group, "memory.stat", "hierarchical_memory_limit ")...)
		}
	}
	if len(limits) == 0 {
		return 0
	}
	return slices.Min(limits)
}

// readLimits returns the limits that follow a label in one file of a group and its parents. It skips missing folders,
// because a container may see its own group at the mount point, while the group's name is that on the host.
func readLimits(root fs.FS, mountPoint, group, file, label string) (limits []Limit) {
	for dir := path.Join("/", group); ; dir = path.Dir(dir) {
		text, _ := fs.ReadFile(root, path.Join(mountPoint, dir, file))
		for line := range strings.Lines(string(text)) {
			number, found := strings.CutPrefix(strings.TrimSpace(line), label)
			bytes, err := strconv.ParseInt(number, 10, 64)
			if found && err == nil && bytes > 0 && bytes < noLimitBytes {
				limits = append(limits, Limit(bytes))
			}
		}
		if dir == "/" {
			return limits
		}
	}
}
