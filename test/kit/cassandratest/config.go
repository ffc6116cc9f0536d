package cassandratest

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/placed-board/placed/test/kit/testprogram"
)

const (
	javaMajor          = 17 // Cassandra 5.0 runs on 11 and 17 only; one of them is enough to support
	javaVersionTimeout = 10 * time.Second
	heap               = "512m"
	disposableHeap     = "1g"   // of a node that may hold the keyspaces of all tests, or has the stock settings
	optimizedHeap      = "2g"   // of a node for benchmarks, which leave their keyspaces behind
	ringHeap           = "384m" // of each node of a ring
	directMemory       = "256m"

	// Ports are chosen below the ephemeral range, so that no outgoing connection takes the port of a stopped node.
	freePortMin   = 20_000
	freePortMax   = 32_000
	freePortTries = 100
)

//go:embed conf
var confFiles embed.FS

var yamlTemplates = template.Must(template.ParseFS(confFiles, "conf/*.yaml.tmpl"))

// Token is where the node's share of the ring begins, for the template.
func (o Options) Token() int64 { return o.token }

// Joins reports whether the node streams its data from a running ring, for the template.
func (o Options) Joins() bool { return o.joins }

// Seeds are the addresses at which nodes look for the ring, for the template.
func (o Options) Seeds() string {
	hosts := o.ring
	if len(hosts) == 0 {
		hosts = []string{o.ListenAddress}
	}
	seeds := make([]string, len(hosts))
	for i, host := range hosts {
		seeds[i] = net.JoinHostPort(host, strconv.Itoa(o.StoragePort))
	}
	return strings.Join(seeds, ",")
}

// Path returns the path of one of the node's folders or files, for the template.
func (o Options) Path(name string) string { return filepath.Join(o.Dir, name) }

// writeConfig renders cassandra.yaml and logback.xml into Dir/conf and makes the folders that the JVM needs.
func writeConfig(o Options) error {
	for _, dir := range []string{"conf", "tmp"} {
		if err := os.MkdirAll(o.Path(dir), 0o755); err != nil {
			return err
		}
	}
	if err := writeYAML(o, o.Path("conf/cassandra.yaml")); err != nil {
		return fmt.Errorf("write cassandra.yaml: %w", err)
	}
	logback, err := confFiles.ReadFile("conf/logback.xml")
	if err != nil {
		return err
	}
	return os.WriteFile(o.Path("conf/logback.xml"), logback, 0o644)
}

func writeYAML(o Options, path string) error {
	name := "cassandra.yaml.tmpl"
	if o.EditStock != nil {
		name = "stock.yaml.tmpl"
	}
	yaml, err := os.Create(path)
	if err != nil {
		return err
	}
	err = errors.Join(yamlTemplates.ExecuteTemplate(yaml, name, o), yaml.Close())
	if err != nil || o.EditStock == nil {
		return err
	}
	return o.EditStock(o.ListenAddress, path)
}

// Cassandra reaches into these packages of the JDK by reflection; without them the daemon does not start.
var (
	javaExports = []string{
		"java.base/jdk.internal.misc", "java.base/java.lang.ref",
		"java.management.rmi/com.sun.jmx.remote.internal.rmi", "java.management/com.sun.jmx.remote.security",
		"java.rmi/sun.rmi.registry", "java.rmi/sun.rmi.server", "java.sql/java.sql", "jdk.unsupported/sun.misc",
		"jdk.compiler/com.sun.tools.javac.file", "jdk.attach/sun.tools.attach",
	}
	javaOpens = []string{
		"java.base/java.lang", "java.base/java.lang.module", "java.base/java.lang.reflect", "java.base/java.util",
		"java.base/java.io", "java.base/java.nio", "java.base/sun.nio.ch", "java.base/jdk.internal.loader",
		"java.base/jdk.internal.ref", "java.base/jdk.internal.reflect", "java.base/jdk.internal.math",
		"java.base/jdk.internal.module", "java.base/jdk.internal.util.jar",
		"jdk.management/com.sun.management.internal", "jdk.compiler/com.sun.tools.javac",
	}
)

// javaArgs is the command line of the JVM, without java itself.
func javaArgs(o Options, lib string) ([]string, error) {
	agents, err := filepath.Glob(filepath.Join(lib, "jamm-*.jar"))
	if err != nil || len(agents) != 1 {
		return nil, fmt.Errorf("%s holds %d jamm-*.jar, want one", lib, len(agents))
	}
	size := heap
	switch {
	case o.Optimize:
		size = optimizedHeap
	case o.Disposable, o.EditStock != nil:
		size = disposableHeap
	case len(o.ring) > 0:
		size = ringHeap
	}
	args := []string{
		"-Xms" + size, "-Xmx" + size, "-XX:MaxDirectMemorySize=" + directMemory, "-Xss512k",
		"-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData",
		"-javaagent:" + agents[0],
		"-Djdk.attach.allowAttachSelf=true", "-Dio.netty.tryReflectionSetAccessible=true",
		"-Djava.io.tmpdir=" + o.Path("tmp"), "-Djna.tmpdir=" + o.Path("tmp"),
		"-Dcassandra.storagedir=" + o.Dir,
		"-Dcassandra-foreground=yes",
	}
	if !o.Optimize {
		args = append(args, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
			"-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote")
	}
	if o.JMXPort != 0 {
		args = append(args, "-Dcassandra.jmx.local.port="+strconv.Itoa(o.JMXPort))
	}
	if o.EditStock == nil {
		args = append(args, tuningArgs(o)...)
	}
	if o.replaces != "" {
		args = append(args, "-Dcassandra.replace_address_first_boot="+o.replaces)
	}
	return append(append(args, classArgs(o, lib)...), "org.apache.cassandra.service.CassandraDaemon"), nil
}

// tuningArgs are the properties with which Cassandra saves the tests' time.
func tuningArgs(o Options) []string {
	args := []string{
		// All nodes run on this machine, so skip the waits that are meant for a network. Keep the saved ring state: without it, a restarted node
		// at first believes that it is the only replica, and decides conditional writes alone.
		"-Dcassandra.skip_wait_for_gossip_to_settle=0", "-Dcassandra.ring_delay_ms=1000",
		"-Dcassandra.superuser_setup_delay_ms=0", "-Dcassandra.disk_usage.monitor_interval_ms=1000",
	}
	if !o.Optimize {
		args = append(args, "-Dcassandra.auth_bcrypt_gensalt_log2_rounds=4")
	}
	if len(o.ring) == 0 { // there is no other node to tell
		args = append(args, "-Dcassandra.shutdown_announce_in_ms=0")
	}
	if o.Disposable { // it never restarts, so it need not sync its files, or write its system tables after each schema change
		args = append(args, "-Dcassandra.skip_sync=true", "-Dcassandra.test.flush_local_schema_changes=false", "-Dcassandra.unsafesystem=true")
	}
	if o.joins { // gossip needs several rounds to announce a new node
		args = append(args, "-Dcassandra.ring_delay_ms=15000", "-Dcassandra.broadcast_interval_ms=5000")
	}
	return args
}

// classArgs are the options that a JVM needs to load Cassandra's classes.
func classArgs(o Options, lib string) []string {
	args := []string{
		"-Dcassandra.config=file://" + o.Path("conf/cassandra.yaml"),
		"-Dlogback.configurationFile=" + o.Path("conf/logback.xml"),
	}
	for _, p := range javaExports {
		args = append(args, "--add-exports", p+"=ALL-UNNAMED")
	}
	for _, p := range javaOpens {
		args = append(args, "--add-opens", p+"=ALL-UNNAMED")
	}
	classPath := o.Path("conf") + string(os.PathListSeparator) + filepath.Join(lib, "*")
	return append(args, "-cp", classPath)
}

// javaCandidates lists the java programs in JAVA_HOME, in .cache or on the PATH, and in the usual install locations.
func javaCandidates() []string {
	var found []string
	if home := os.Getenv("JAVA_HOME"); home != "" {
		found = append(found, filepath.Join(home, "bin", "java"))
	}
	if path, err := testprogram.Find("java"); err == nil {
		found = append(found, path)
	}
	homes := "/usr/lib/jvm/*17*"
	if runtime.GOOS == "darwin" {
		homes = "/Library/Java/JavaVirtualMachines/*17*/Contents/Home"
	}
	more, _ := filepath.Glob(filepath.Join(homes, "bin", "java"))
	return append(found, more...)
}

var javaVersionLine = regexp.MustCompile(`version "(\d+)`)

// findJava returns the first candidate that is a JDK 17.
func findJava(ctx context.Context, candidates []string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, javaVersionTimeout)
	defer cancel()
	var seen []string
	for _, java := range candidates {
		out, err := exec.CommandContext(ctx, java, "-version").CombinedOutput()
		if err != nil {
			seen = append(seen, fmt.Sprintf("; %s: %v", java, err))
			continue
		}
		m := javaVersionLine.FindSubmatch(out)
		if m != nil && string(m[1]) == strconv.Itoa(javaMajor) {
			return java, nil
		}
		if m != nil {
			seen = append(seen, fmt.Sprintf("; %s is version %s", java, m[1]))
		}
	}
	return "", fmt.Errorf("no JDK %d found: run `make deps`, or let JAVA_HOME point to one%s", javaMajor, strings.Join(seen, ""))
}

// reservePorts listens on each port, so that nobody else gets it, until release is called. A port of 0 is replaced by a
// free one. One that is in use is an error.
func reservePorts(host string, ports ...*int) (release func(), err error) {
	var held []net.Listener
	release = func() {
		for _, l := range held {
			_ = l.Close()
		}
		held = nil
	}
	for _, port := range ports {
		l, err := listen(host, *port)
		if err != nil {
			release()
			return nil, err
		}
		held = append(held, l)
		*port = l.Addr().(*net.TCPAddr).Port
	}
	return release, nil
}

func listen(host string, port int) (net.Listener, error) {
	if port != 0 {
		return net.Listen("tcp4", net.JoinHostPort(host, strconv.Itoa(port)))
	}
	var l net.Listener
	var err error
	for range freePortTries {
		port := freePortMin + rand.IntN(freePortMax-freePortMin)
		if l, err = net.Listen("tcp4", net.JoinHostPort(host, strconv.Itoa(port))); err == nil {
			return l, nil
		}
	}
	return nil, fmt.Errorf("no free port on %s: %w", host, err)
}
