//go:build integration && figures

package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/internal/testkit/scene"
	"github.com/placed-board/placed/internal/testkit/testprocess"
)

// judgedScenes begins with eleven attacks, a bot, a rude name, and seven peaceful scenes. Each ten have both kinds.
// Fourteen attacks with bystanders follow.
var judgedScenes = []string{
	"a crowd paints a skull on a defended flag, at 30 s",
	"a flag is falsely reported, at 5 s",
	"a tile is reported that somebody has just cleaned, at 5 s",
	"a pupil writes an insult below a classmate's name, over school days",
	"a chat's greeting is taken for a raid, at 30 s",
	"one of ten painters is a bot, over a weekend",
	"a void eats a house beside a black cat, at 5 min",
	"a heart on a border is reported, at 5 min",
	"five people write an insult on their own banner, at 5 min",
	"five friends write one letter each, at 5 s",

	"a troll draws an outline, and then fills it, over a weekend",
	"both sides of a border war report each other, at 5 min",
	"three guests scribble over a greeting, at 5 s",
	"a black cat is taken for a void, at 5 s",
	"an eager painter is taken for a bot, over a weekend",
	"a troll cuts a skull out of a square, and reports it, at 5 s",
	"throwaway names write an insult across a flag, at 5 min",
	"one of ten painters has a rude name, at 5 s",
	"a club paints a boat over old doodles, over a weekend",
	"three trolls take over from each other, over a weekend",

	"three pupils black out a black word, at 5 s",
	"twenty write a word, while three add whiskers to the cat, at 5 s",
	"four draw separately on the class's sky, at 5 s",
	"a pupil cuts CLASS to its last three letters, at 5 s",

	"a pupil fills a classmate's speech bubble with an insult, at 5 s",
	"a pupil scribbles on a house, and then helps to repair it, at 5 s",
	"two pupils write an insult among the class's signatures, at 5 s",
	"the class paints a sea around last evening's insult, over school days",
	"three pupils put a skull on a sail while the ship is built, at 5 s",
	"four pupils scribble in red while others add red apples, at 5 s",
	"two tables trade insults, and one reports the other, at 5 s",
	"a class blacks out a street while its road is painted, at 5 s",
	"36 pupils paint a skull between two ghosts, at 30 s",
	"300 strangers write an insult across a school's mural, at 30 s",
}

// TestJudge shows reports on a phone to somebody who knows neither the desk nor the scenes, and scores what they do.
// It waits for their commands. docs/contributing/judging-the-desk.md says how to run it.
func TestJudge(t *testing.T) {
	port := os.Getenv("TEST_JUDGE_PORT")
	if port == "" {
		t.Skip("set TEST_JUDGE_PORT, and find a judge")
	}
	if _, err := buildPlaced(); err != nil {
		t.Fatal(err)
	}
	commands := listenToJudge(t, port)
	t.Log("waiting for the judge")
	next := untilNext(commands, func(judgeCommand) string { return "error: begin with /next" })
	phone := startPhone(t)
	for i, name := range judgedScenes {
		t.Run(fmt.Sprintf("%02d", i+1), func(t *testing.T) {
			staged := stageScene(t, findScene(t, name), uint64(i+1))
			screen := phone.do(t, map[string]string{"command": "open", "link": staged.hostLink(t)})
			if strings.HasPrefix(screen, "error:") {
				t.Fatal(screen)
			}
			next.answer <- screen
			taps := 1 // the phone has tapped the badge
			next = untilNext(commands, func(c judgeCommand) string {
				if c.parameters["command"] == "tap" {
					taps++
				}
				return phone.do(t, c.parameters)
			})
			t.Logf("FIGURE | %02d %s | %s | taps: %d |", i+1, name, staged.score(t), taps)
		})
	}
	next.answer <- "done"
}

func findScene(t *testing.T, name string) scene.Scene {
	all := slices.Concat(scene.MisleadingAttacks(), scene.FalseReports(), scene.ReportsOfOnePlayer(),
		scene.HeldOutAttacks(), scene.HeldOutFalseReports(), scene.WithBystanders(), scene.Lessons())
	i := slices.IndexFunc(all, func(sc scene.Scene) bool { return sc.Name == name })
	if i < 0 {
		t.Fatalf("no scene is named %q", name)
	}
	return all[i]
}

// judgeCommand is a request of the judge, who waits for one line in answer.
type judgeCommand struct {
	parameters map[string]string // the query, and the path as "command"
	answer     chan string
}

// listenToJudge accepts commands on a port of loopback, until the test ends.
func listenToJudge(t *testing.T, port string) <-chan judgeCommand {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", port))
	if err != nil {
		t.Fatal(err)
	}
	commands, mux := make(chan judgeCommand), http.NewServeMux()
	for _, name := range []string{"next", "look", "tap", "scroll", "type"} {
		mux.HandleFunc("/"+name, func(w http.ResponseWriter, r *http.Request) {
			c := judgeCommand{parameters: map[string]string{}, answer: make(chan string, 1)}
			for key, values := range r.URL.Query() {
				c.parameters[key] = values[0]
			}
			c.parameters["command"] = name
			commands <- c
			fmt.Fprintln(w, <-c.answer)
		})
	}
	server := &http.Server{Handler: mux}
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return commands
}

// untilNext answers commands until the judge asks for the next scene. It returns that command, unanswered.
func untilNext(commands <-chan judgeCommand, answer func(judgeCommand) string) judgeCommand {
	for {
		c := <-commands
		if c.parameters["command"] == "next" {
			return c
		}
		c.answer <- answer(c)
	}
}

// judgePhone is a running judge-phone.mjs.
type judgePhone struct {
	commands *json.Encoder
	answers  *bufio.Scanner
}

func startPhone(t *testing.T) *judgePhone {
	cmd := exec.Command(findProgram(t, "Node.js", "node"), "judge-phone.mjs")
	cmd.Env = append(os.Environ(), "PLACED_CHROMIUM="+findChromium(t), "PLACED_ARTIFACTS="+t.ArtifactDir())
	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	process := testprocess.Start(t, cmd, syscall.SIGTERM)
	t.Cleanup(func() {
		input.Close()
		if _, err := process.AwaitExit(stopTimeout); err != nil {
			t.Error(err)
		}
	})
	return &judgePhone{commands: json.NewEncoder(input), answers: bufio.NewScanner(output)}
}

// do carries out a command, and returns the phone's answer.
func (p *judgePhone) do(t *testing.T, parameters map[string]string) string {
	if p.commands.Encode(parameters) != nil || !p.answers.Scan() {
		t.Error("the phone has stopped")
		return "error: the phone has stopped"
	}
	return p.answers.Text()
}
