//go:build integration && unix

package system

import (
	"io/fs"
	"maps"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

// manifests holds the objects of deploy/kubernetes, by "kind/name". Its types have only the fields that the test uses.
type manifests map[string]manifest

type manifest struct {
	Kind     string
	Metadata struct{ Name, Namespace string }
	Data     map[string]string // of a ConfigMap or a Secret
	Spec     struct {
		// A StatefulSet has these.
		Replicas        int
		ServiceName     string `yaml:"serviceName"`
		MinReadySeconds int    `yaml:"minReadySeconds"`
		Template        struct{ Spec podSpec }

		// A Service has these.
		ClusterIP       string `yaml:"clusterIP"`
		PublishNotReady bool   `yaml:"publishNotReadyAddresses"`
		Ports           []struct {
			Target string `yaml:"targetPort"`
		}
	}
}

type podSpec struct {
	GraceSeconds int `yaml:"terminationGracePeriodSeconds"`
	Security     struct {
		User    int `yaml:"runAsUser"`
		Group   int `yaml:"runAsGroup"`
		FSGroup int `yaml:"fsGroup"`
	} `yaml:"securityContext"`
	Containers []containerSpec
	Volumes    []volumeSpec
}

type volumeSpec struct {
	Name   string
	Secret *struct { // nil for an emptyDir
		Name string      `yaml:"secretName"`
		Mode fs.FileMode `yaml:"defaultMode"`
	}
}

type containerSpec struct {
	Args    []string
	EnvFrom []struct {
		ConfigMap struct{ Name string } `yaml:"configMapRef"`
		Secret    struct{ Name string } `yaml:"secretRef"`
	} `yaml:"envFrom"`
	Env []struct {
		Name, Value string
		From        struct {
			Field  map[string]string          `yaml:"fieldRef"`
			Secret struct{ Name, Key string } `yaml:"secretKeyRef"`
		} `yaml:"valueFrom"`
	}
	Ports []struct {
		Name   string
		Number string `yaml:"containerPort"`
	}
	Mounts []struct {
		Name string
		Path string `yaml:"mountPath"`
	} `yaml:"volumeMounts"`
	Startup   probeSpec `yaml:"startupProbe"`
	Liveness  probeSpec `yaml:"livenessProbe"`
	Readiness probeSpec `yaml:"readinessProbe"`
}

type probeSpec struct {
	Get              struct{ Path, Port string } `yaml:"httpGet"`
	PeriodSeconds    int                         `yaml:"periodSeconds"`
	TimeoutSeconds   int                         `yaml:"timeoutSeconds"`
	FailureThreshold int                         `yaml:"failureThreshold"`
}

// renderManifests returns what `kubectl apply -k` would send for a folder. It contacts no cluster.
func renderManifests(t *testing.T, dir string) manifests {
	t.Helper()
	text, err := tryCommand("", "../../.cache/kubernetes/bin/kubectl", "--kubeconfig", "/dev/null", "kustomize", dir)
	if err != nil {
		t.Fatalf("%v. `.ci/deps kubernetes` installs kubectl", err)
	}
	all := manifests{}
	for document := range strings.SplitSeq(text, "\n---\n") {
		var m manifest
		if err := yaml.Unmarshal([]byte(document), &m); err != nil {
			t.Fatal(err)
		}
		all[m.Kind+"/"+m.Metadata.Name] = m
	}
	return all
}

func (m manifests) statefulSet() manifest    { return m["StatefulSet/placed"] }
func (m manifests) pod() podSpec             { return m.statefulSet().Spec.Template.Spec }
func (m manifests) container() containerSpec { return m.pod().Containers[0] }

// port returns the number of the container's port with that name, or "".
func (m manifests) port(name string) string {
	for _, port := range m.container().Ports {
		if port.Name == name {
			return port.Number
		}
	}
	return ""
}

// environment returns the container's variables in a pod with that address.
func (m manifests) environment(podIP string) map[string]string {
	env := map[string]string{}
	for _, from := range m.container().EnvFrom {
		maps.Copy(env, m["ConfigMap/"+from.ConfigMap.Name].Data)
		maps.Copy(env, m["Secret/"+from.Secret.Name].Data)
	}
	for _, variable := range m.container().Env {
		switch from := variable.From; {
		case from.Field["fieldPath"] == "status.podIP":
			env[variable.Name] = podIP
		case from.Secret.Name != "":
			env[variable.Name] = m["Secret/"+from.Secret.Name].Data[from.Secret.Key]
		default:
			env[variable.Name] = variable.Value
		}
	}
	return env
}

// arguments returns the container's arguments, with each $(NAME) replaced by that variable.
func (m manifests) arguments(env map[string]string) (args []string) {
	for _, arg := range m.container().Args {
		for name, value := range env {
			arg = strings.ReplaceAll(arg, "$("+name+")", value)
		}
		args = append(args, arg)
	}
	return args
}
