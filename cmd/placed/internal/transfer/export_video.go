package transfer

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/services/archive"
)

// The size of a video without --scale, in pixels.
const (
	// videoSideAim is the longest side to which a small board is enlarged.
	videoSideAim = 2048
	// videoPixelsMax is the largest frame of H.264's level 5.1, which phones play. A larger board is scaled down.
	videoPixelsMax = 4096 * 2304
)

// videoCodecs has ffmpeg's options for each format of videos. With faststart, an MP4 plays before it has all arrived.
var videoCodecs = map[archive.Format]string{
	formatMP4:  "-c:v libx264 -crf 18 -movflags +faststart",
	formatWebM: "-c:v libvpx-vp9 -crf 24 -b:v 0 -cpu-used 4 -row-mt 1",
}

func isVideo(format archive.Format) bool { return videoCodecs[format] != "" }

// videoOptions returns ffmpeg's output options for a video that browsers and phones play.
//
// These need yuv420p, which needs even sides. The file names its colour space, because players would guess differently.
func videoOptions(format archive.Format) []string {
	const filters = "format=rgb24,pad=ceil(iw/2)*2:ceil(ih/2)*2,scale=out_color_matrix=bt709:flags=neighbor"
	const colours = "-pix_fmt yuv420p -colorspace bt709 -color_primaries bt709 -color_trc iec61966-2-1"
	return strings.Fields("-vf " + filters + " " + colours + " " + videoCodecs[format])
}

// videoSize returns the Scale and Shrink of an archive.Film for a video.
// It enlarges only by even factors. In yuv420p, 2x2 pixels share their hue, so an odd factor would blur the tiles.
func videoSize(r board.Rect) (scale, shrink int) {
	side := max(r.Width, r.Height)
	scale = max(videoSideAim/side/2*2, 1)
	shrink = 1
	for side > enlargedSideMax*shrink || r.Width*r.Height > videoPixelsMax*shrink*shrink {
		shrink++
	}
	return scale, shrink
}

// checkFFmpeg returns an error if a format needs ffmpeg, and that is missing.
func checkFFmpeg(format archive.Format) error {
	if !isVideo(format) {
		return nil
	}
	if _, err := exec.LookPath("ffmpeg"); err != nil {
		return fmt.Errorf("%s needs the program ffmpeg, which is not in the PATH. Install it, or export a gif", format)
	}
	return nil
}

// writeVideo writes the frames to w as a video. ffmpeg gets a temporary file, because it seeks in its output.
func (c *ExportCommand) writeVideo(
	ctx context.Context, s *terminal.Streams, w io.Writer, format archive.Format, frames *pngFrames,
) error {
	dir, err := os.MkdirTemp("", "placed-export-")
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer terminal.RemoveTempDir(s, dir)
	path := filepath.Join(dir, "film."+string(format))
	fps := strconv.Itoa(c.Films.Fps)
	args := []string{"-v", "error", "-f", "image2pipe", "-c:v", "png", "-framerate", fps, "-i", "-"}
	args = append(args, videoOptions(format)...)
	if err := runFFmpeg(ctx, append(args, "file:"+path), frames); err != nil {
		return err
	}
	video, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	defer video.Close()
	_, err = io.Copy(w, video)
	return err
}

// runFFmpeg runs ffmpeg with the frames on its standard input.
func runFFmpeg(ctx context.Context, args []string, frames *pngFrames) error {
	var messages strings.Builder
	ffmpeg := exec.CommandContext(ctx, "ffmpeg", args...)
	ffmpeg.Stderr = &messages
	input, err := ffmpeg.StdinPipe()
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	if err := ffmpeg.Start(); err != nil {
		return fmt.Errorf("export: %w", err)
	}
	var writeErr error // means that ffmpeg has ended early, and its messages say why
	framesErr := frames.each(func(file []byte) error {
		_, writeErr = input.Write(file)
		return writeErr
	})
	input.Close()
	err = ffmpeg.Wait()
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case framesErr != nil && writeErr == nil:
		return framesErr
	case err != nil:
		return fmt.Errorf("ffmpeg has failed (%w): %s", err, strings.TrimSpace(messages.String()))
	}
	return writeErr
}
