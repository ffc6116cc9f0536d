// Package smalldisk mounts a small tmpfs that tests can fill up. It works on Linux only.
package smalldisk
