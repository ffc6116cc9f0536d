package cmdline

import (
	"cmp"
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
)

// unitFiles are where the package and the manual install the systemd unit.
var unitFiles = []string{"/usr/lib/systemd/system/placed.service", "/etc/systemd/system/placed.service"}

// serviceCommands work on an existing board, so they look for the service's.
var serviceCommands = []string{"ctl", "backup", "restore", "test-backup", "delete-backup", "export", "revive"}

// sharedSetting matches the variables of /etc/placed.env that these commands need too.
var sharedSetting = regexp.MustCompile(
	`^(AWS_\w+|PLACED_(?:ADMIN_TOKEN|SESSION_KEY|STORE|CASSANDRA_\w+|BACKUP_PASSPHRASE\w*))$`)

// UseService points root's commands at the board of the systemd service, unless they have another data directory.
// It sets the variables for the service's data directory, credentials and secrets, but keeps those that are set.
func UseService(args []string) (err error) {
	if os.Geteuid() != 0 || !slices.ContainsFunc(unitFiles, exists) || exists("placed-data") || os.Getenv("PLACED_DATA_DIR") != "" {
		return nil
	}
	namesDir := func(arg string) bool { return arg == "--data-dir" || strings.HasPrefix(arg, "--data-dir=") }
	if len(args) == 0 || !slices.Contains(serviceCommands, args[0]) || slices.ContainsFunc(args, namesDir) {
		return nil
	}
	variables := map[string]string{"PLACED_DATA_DIR": "/var/lib/placed", "CREDENTIALS_DIRECTORY": "/etc/credstore"}
	settings, _ := os.ReadFile("/etc/placed.env") // the file is optional
	for name, value := range parseEnvironmentFile(string(settings)) {
		if sharedSetting.MatchString(name) {
			variables[name] = value
		}
	}
	for name, value := range variables {
		err = errors.Join(err, os.Setenv(name, cmp.Or(os.Getenv(name), value)))
	}
	return err
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
