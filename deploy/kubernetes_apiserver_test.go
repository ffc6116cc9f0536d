//go:build integration && campaign

package deploy

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
)

const (
	// kubernetesPrograms is the folder that `.ci/deps kubernetes` fills.
	kubernetesPrograms = "../.cache/kubernetes/bin/"
	apiServerTimeout   = 5 * time.Minute
)

// kubeconfig takes the server's address, the file with its certificate, and a token.
const kubeconfig = `
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://%s", certificate-authority: %q}}]
users: [{name: test, user: {token: %q}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
`

// apiServer is a real kube-apiserver on loopback. It has no controllers and no kubelet, so it starts no pods.
type apiServer struct{ kubeconfig string }

func startAPIServer(t *testing.T) apiServer {
	t.Helper()
	start := func(program string, args ...string) *testprocess.Process {
		command := exec.Command(kubernetesPrograms+program, args...)
		command.Env = []string{}
		return testprocess.Start(t, command, syscall.SIGKILL)
	}
	etcd, etcdPeer := "http://"+testport.System.Free(t), "http://"+testport.System.Free(t)
	start("etcd", "--data-dir", filepath.Join(t.TempDir(), "etcd"),
		"--listen-client-urls", etcd, "--advertise-client-urls", etcd,
		"--listen-peer-urls", etcdPeer, "--initial-advertise-peer-urls", etcdPeer,
		"--initial-cluster", "default="+etcdPeer)

	address, pair, token := testport.System.Free(t), testcert.Written(t, t.TempDir()), rand.Text()
	host, port, _ := net.SplitHostPort(address)
	process := start("kube-apiserver", "--etcd-servers", etcd,
		"--bind-address", host, "--secure-port", port, "--advertise-address", host,
		"--endpoint-reconciler-type", "none", // the default one refuses a loopback address
		"--tls-cert-file", pair.CertFile, "--tls-private-key-file", pair.KeyFile,
		"--token-auth-file", testfile.Temp(t, "tokens.csv", token+",test,test,system:masters\n"),
		"--authorization-mode", "RBAC", "--service-cluster-ip-range", "198.19.0.0/24",
		"--service-account-issuer", "https://"+address,
		"--service-account-key-file", pair.CertFile, "--service-account-signing-key-file", pair.KeyFile)

	server := apiServer{testfile.Temp(t, "kubeconfig", fmt.Sprintf(kubeconfig, address, pair.CertFile, token))}
	err := process.Await(t.Context(), apiServerTimeout, "the API server to be ready", func(ctx context.Context) bool {
		_, err := server.kubectl(ctx, "get", "--raw", "/readyz")
		return err == nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return server
}

// kubectl returns the command's output. It ignores the user's environment, so it never reaches their own cluster.
func (s apiServer) kubectl(ctx context.Context, args ...string) (string, error) {
	args = append([]string{"--kubeconfig", s.kubeconfig, "--warnings-as-errors"}, args...)
	command := exec.CommandContext(ctx, kubernetesPrograms+"kubectl", args...)
	command.Env = []string{"HOME=" + filepath.Dir(s.kubeconfig)}
	out, err := command.CombinedOutput()
	return string(out), err
}

// TestKubernetesAPIServer: a real API server accepts the files without a warning, and rejects broken copies.
func TestKubernetesAPIServer(t *testing.T) {
	server := startAPIServer(t)
	mustRun := func(args ...string) string {
		t.Helper()
		out, err := server.kubectl(t.Context(), args...)
		if err != nil || strings.Contains(out, "Warning") { // kustomize's own warnings are no errors
			t.Fatalf("kubectl %v: %v\n%s", args, err, out)
		}
		return out
	}
	t.Log(mustRun("apply", "--validate=strict", "-k", "kubernetes"))

	// The server checks a pod more thoroughly than a template. No controller runs, so the test creates the pod.
	spec := mustRun("-n", "placed", "get", "statefulset/placed", "-o", "jsonpath={.spec.template.spec}")
	pod := `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "placed-0"}, "spec": ` + spec + `}`
	mustRun("-n", "placed", "create", "serviceaccount", "default")
	mustRun("-n", "placed", "create", "-f", testfile.Temp(t, "pod.json", pod))

	for _, broken := range []struct{ file, right, wrong, refusal string }{
		{"statefulset.yaml", "readinessProbe:", "readyProbe:", "unknown field"},
		{"statefulset.yaml", "runAsNonRoot: true", "runAsNonRoot: false", "violate PodSecurity"},
		{"services.yaml", "port: 80,", "port: 80000,", "between 1 and 65535"},
		{"disruption-budget.yaml", "AlwaysAllow", "Always", "Unsupported value"},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS("kubernetes")); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, broken.file)
		testfile.Write(t, path, strings.Replace(readFile(t, path), broken.right, broken.wrong, 1))
		out, err := server.kubectl(t.Context(), "apply", "--validate=strict", "--dry-run=server", "-k", dir)
		if err == nil || !strings.Contains(out, broken.refusal) {
			t.Errorf("with %q: got %v, want an error with %q\n%s", broken.wrong, err, broken.refusal, out)
		}
	}
}
