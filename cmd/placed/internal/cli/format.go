package cli

import (
	"fmt"
	"strings"
	"time"
)

// FormatTime formats Unix milliseconds as local time with its offset.
func FormatTime(ms int64) string { return time.UnixMilli(ms).Format("2006-01-02T15:04:05-07:00") }

// FormatList joins the first ten items of a list, and counts the rest.
func FormatList(list []string) string {
	const shown = 10
	if len(list) <= shown {
		return strings.Join(list, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(list[:shown], ", "), len(list)-shown)
}

// ShellQuote quotes a path for a shell, if necessary.
func ShellQuote(path string) string {
	if strings.Trim(path, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./+:@%,=") == "" {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
