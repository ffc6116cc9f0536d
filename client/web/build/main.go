// Command build compiles the page into client/web/dist and records the hash of its sources. It needs only esbuild, which
// tools.mod pins. Run it with `make web` or `go generate ./client/web`.
package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/placed-board/placed/client/web/internal/source"
)

func main() {
	if err := build(); err != nil {
		fmt.Fprintln(os.Stderr, "build the page:", err)
		os.Exit(1)
	}
}

// build expects client/web as the working directory.
func build() error {
	assets := filepath.Join(source.Dist, "assets")
	if err := os.RemoveAll(filepath.Join(assets, "features")); err != nil {
		return err
	}
	if err := os.MkdirAll(assets, 0o755); err != nil {
		return err
	}
	if err := bundle(assets); err != nil {
		return err
	}
	if err := writeIcons(assets); err != nil {
		return err
	}
	for from, to := range map[string]string{"index.html": source.Dist, "icon.svg": assets, "manifest.webmanifest": assets} {
		body, err := os.ReadFile(from)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(to, from), body, 0o644); err != nil {
			return err
		}
	}
	if err := copyTranslations("lang", filepath.Join(assets, "lang")); err != nil {
		return err
	}
	hash, err := source.Hash(os.DirFS("."))
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(source.Dist, source.HashName), []byte(hash+"\n"), 0o644); err != nil {
		return err
	}
	return printSizes(filepath.Join(assets, "app.js"), filepath.Join(assets, "worker.js"), filepath.Join(assets, "app.css"))
}

// bundle compiles the scripts and style sheets into the directory assets.
func bundle(assets string) error {
	features, err := filepath.Glob("src/features/*/index.ts")
	if err != nil {
		return err
	}
	// A feature imports the running page as ../../app.js. That path is the same in src and in assets.
	featureArgs := []string{"--format=esm", "--external:*/app.js", "--outbase=src", "--outdir=" + assets}
	for _, index := range features {
		featureArgs = append(featureArgs, index, filepath.Join(filepath.Dir(index), "style.css"))
	}
	target, err := esbuildTarget()
	if err != nil {
		return err
	}
	common := []string{
		"--bundle", "--minify", "--charset=utf8", "--target=" + target, "--log-level=warning", "--legal-comments=none",
		"--supported:regexp-unicode-property-escapes=true", // esbuild counts only browsers with the newest Unicode tables
	}
	app := filepath.Join(assets, "app.js")
	if err := esbuild(append(common, "src/app.ts", "--format=esm", "--minify=false", "--outfile="+app)); err != nil {
		return err
	}
	if err := shrinkBundle(app); err != nil {
		return err
	}
	for _, args := range [][]string{
		{app, "--format=esm", "--allow-overwrite", "--outfile=" + app},
		{"src/engine/polling/index.ts", "--format=esm", "--outfile=" + filepath.Join(assets, "polling", "index.js")},
		{"src/engine/layers/index.ts", "--format=esm", "--outfile=" + filepath.Join(assets, "layers", "index.js")},
		{"src/service-worker.ts", "--format=iife", "--outfile=" + filepath.Join(assets, "worker.js")},
		{"src/reload/failed-start.ts", "--format=iife", "--outfile=" + filepath.Join(assets, "reload.js")},
		{"src/reload/other-build.ts", "--format=esm", "--outdir=" + filepath.Join(assets, "reload")},
		{"style.css", "--outfile=" + filepath.Join(assets, "app.css")},
		{
			"src/operators/index.ts", "src/operators/style.css",
			"--format=esm", "--outdir=" + filepath.Join(assets, "operators"),
		},
		featureArgs,
	} {
		if err := esbuild(append(args, common...)); err != nil {
			return err
		}
	}
	return nil
}

// esbuildTarget returns the oldest supported browsers in esbuild's notation, such as "safari15.6,chrome108".
// The other browsers in browsers.json have the engine of one of these.
func esbuildTarget() (string, error) {
	body, err := os.ReadFile("browsers.json")
	if err != nil {
		return "", err
	}
	var oldest map[string]string
	if err := json.Unmarshal(body, &oldest); err != nil {
		return "", fmt.Errorf("browsers.json: %w", err)
	}
	return fmt.Sprintf("safari%s,ios%s,chrome%s,firefox%s",
		oldest["safari"], oldest["safari_ios"], oldest["chrome"], oldest["firefox"]), nil
}

// copyTranslations minifies and copies the translations. English is bundled into the script instead.
func copyTranslations(from, to string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	names, err := filepath.Glob(filepath.Join(from, "*.json"))
	if err != nil {
		return err
	}
	for _, name := range names {
		if filepath.Base(name) == "en.json" {
			continue
		}
		body, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		var small bytes.Buffer
		if err := json.Compact(&small, body); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := os.WriteFile(filepath.Join(to, filepath.Base(name)), small.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}

func esbuild(args []string) error {
	cmd := exec.Command("go", append([]string{"tool", "-modfile=../../tools.mod", "esbuild"}, args...)...)
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("esbuild: %w", err)
	}
	return nil
}

// printSizes prints each file's size, plain and gzipped.
func printSizes(names ...string) error {
	for _, name := range names {
		body, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		var packed bytes.Buffer
		w, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
		if err != nil {
			return err
		}
		if _, err := w.Write(body); err != nil {
			return err
		}
		if err := w.Close(); err != nil {
			return err
		}
		fmt.Printf("%s: %d bytes, %d gzip\n", name, len(body), packed.Len())
	}
	return nil
}
