// Package testcache prepares nginx, Varnish and HAProxy to run the files of the manual without privileges.
// Tests and benchmarks use it.
package testcache

import (
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// NodeInNginx is the node's address in the documented nginx files.
const NodeInNginx = "127.0.0.1:8080"

// Options describe one cache.
type Options struct {
	Configs     string            // the folder with nginx.conf and varnish.vcl
	Dir         string            // an empty folder for the cache's own files
	Listen      string            // host:port of the cache
	Node        string            // host:port of the node
	Connections int               // that nginx accepts
	Replace     map[string]string // further changes to the file
}

// Nginx writes the configuration, and returns the arguments for nginx.
func Nginx(o Options) ([]string, error) {
	replace := map[string]string{NodeInNginx: o.Node, "listen 80;": "listen " + o.Listen + ";", "/var/cache/placed": filepath.Join(o.Dir, "cache")}
	maps.Copy(replace, o.Replace)
	return NginxSite(o.Dir, filepath.Join(o.Configs, "nginx.conf"), o.Connections, replace)
}

// NginxSite wraps any site's file in a complete configuration, writes that to dir, and returns the arguments for nginx.
func NginxSite(dir, file string, connections int, replace map[string]string) ([]string, error) {
	site, err := readReplaced(file, replace)
	if err != nil {
		return nil, err
	}
	var main strings.Builder
	if os.Getuid() == 0 {
		main.WriteString("user root;\n") // other users cannot read temporary folders
	}
	fmt.Fprintf(&main, "daemon off;\npid %s/pid;\nerror_log stderr warn;\nevents { worker_connections %d; }\nhttp {\naccess_log off;\n", dir, connections)
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		fmt.Fprintf(&main, "%s_temp_path %s/%s;\n", kind, dir, kind)
	}
	path := filepath.Join(dir, "nginx.conf")
	return []string{"-p", dir, "-e", "stderr", "-c", path}, os.WriteFile(path, []byte(main.String()+site+"}\n"), 0o600)
}

// Varnish writes the configuration, and returns the arguments for varnishd.
func Varnish(o Options) ([]string, error) {
	host, port, err := net.SplitHostPort(o.Node)
	if err != nil {
		return nil, err
	}
	replace := map[string]string{`.host = "127.0.0.1"`: `.host = "` + host + `"`, `.port = "8080"`: `.port = "` + port + `"`}
	maps.Copy(replace, o.Replace)
	vcl, err := readReplaced(filepath.Join(o.Configs, "varnish.vcl"), replace)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(o.Dir, "placed.vcl")
	// The jail and the console would need privileges.
	args := []string{"-F", "-j", "none", "-T", "none", "-n", filepath.Join(o.Dir, "work"), "-s", "malloc,64m", "-a", o.Listen, "-f", path}
	return args, os.WriteFile(path, []byte(vcl), 0o600)
}

// readReplaced returns a file's text with the replacements, each of which must match.
func readReplaced(file string, replace map[string]string) (string, error) {
	body, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	text := string(body)
	for old, value := range replace {
		if !strings.Contains(text, old) {
			return "", fmt.Errorf("%s has no %q", file, old)
		}
		text = strings.ReplaceAll(text, old, value)
	}
	return text, nil
}

// Find returns the path of an installed program. Debian keeps servers outside the PATH of ordinary users.
func Find(name string) (string, error) {
	for _, path := range []string{name, "/usr/sbin/" + name} {
		if found, err := exec.LookPath(path); err == nil {
			return found, nil
		}
	}
	return "", fmt.Errorf("%s is needed and not installed: run `make deps`", name)
}
