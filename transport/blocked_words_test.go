package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/problem"
)

// storeWords stores a list of blocked words, and returns the field of a patch that applies it.
func (h *harness) storeWords(words string) string {
	id := h.stringField(h.admin("POST", "/admin/v1/attachments/blocked_words", words), "id")
	return fmt.Sprintf(`"blocked_words_id":%q`, id)
}

// blockWords replaces the blocked words, and returns the ID of the list.
func (h *harness) blockWords(words string) string {
	h.patchSettings(h.storeWords(words))
	return h.settings().BlockedWordsID
}

func TestNewNamesHaveNoBlockedWord(t *testing.T) {
	h := startRealNamed(t, `,"cooldown_ms":0`)
	ann := h.veteran("Ann")
	_, path := h.foundWithDot(ann, "Owls")
	putTemplate := func(title string) response {
		return h.do("PUT", path+"/templates/new", strings.Replace(whiteDot, "Dot", title, 1), ann, contentJSON)
	}
	h.blockWords("rat")
	for what, res := range map[string]response{
		"a visitor":       h.login("BigRat", h.authHeader(h.newGuest())),
		"a program":       h.do("POST", "/api/login/r4t", ""),
		"an invite":       h.useLinkAs(h.invite(`{"count":1}`), "R.A.T"),
		"a new group":     h.found(ann, "Rat pack"),
		"a renamed group": h.do("PUT", path+"/name", `{"name":"rät"}`, ann, contentJSON),
		"a template":      putTemplate("A r a t"),
	} {
		wantProblem(t, what, res, 422, problem.NameBlocked)
	}
	wantStatus(t, "an innocent player", h.login("Murat"), 200)
	wantStatus(t, "an innocent group", h.found(ann, "Pirates"), 200)
	wantStatus(t, "an innocent template", putTemplate("Crater"), 200)
	h.wantMe(bearerHeader(h.useLink(h.invite(`{"names":["Ra T."]}`))), "Ra T./") // the host's choice counts

	h.blockWords("toad")
	wantStatus(t, "a word of the old list", h.login("BigRat"), 200)
}

func TestExistingNamesWithABlockedWordAreListed(t *testing.T) {
	h := startRealNamed(t, `,"cooldown_ms":0`)
	rat := h.veteran("BigRat")
	g, path := h.foundWithDot(rat, "Rat pack")
	h.join("Murat")
	h.paint("r4t", 5, 5) // owns no name
	h.paintAs(h.authHeader(h.newGuest()), 6, 6)
	wantListed := func(want string) {
		t.Helper()
		var got []string
		for _, n := range adminGet[roster.BlockedNames](h, "/admin/v1/blocked-words/names").Names {
			got = append(got, n.Kind+" "+n.Name+": "+n.Word)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	wantListed("")
	h.blockWords("rat, dot, anon, player")
	wantListed("group Rat pack: rat, template Dot: dot, player BigRat: rat, player r4t: rat")
	wantStatus(t, "signing in again", h.login("BigRat", rat), 200)
	move := fmt.Sprintf(`{"version":%d,"title":"Dot","x":3,"y":3}`, g.Templates[0].Version)
	wantStatus(t, "moving the template", h.do("PUT", path+"/templates/dot", move, rat, contentJSON), 200)

	wantStatus(t, "a rename", h.admin("POST", "/admin/v1/people/rename", `{"user":"BigRat","name":"Bo"}`), 200)
	wantStatus(t, "an erasure", h.admin("POST", "/admin/v1/people/erase", `{"user":"r4t"}`), 200)
	wantListed("group Rat pack: rat, template Dot: dot")
}

func TestWordsArePreviewedBeforeTheyAreSaved(t *testing.T) {
	h := startRealNamed(t, "")
	h.join("Wormwood")
	preview := func(body string) response { return h.admin("POST", "/admin/v1/blocked-words/preview", body) }
	for body, want := range map[string]string{
		`{"text":"\nBad words:\nwormwood\nnewt"}`: `{"words":[{"word":"wormwood","existing":["Wormwood"]},{"word":"newt"}],` +
			`"left_out":[{"line":2,"text":"Bad words:","reason":"heading"}]}`,
		`{"text":"sl*g\nnewt\nNEWT"}`: `{"words":[{"word":"sl*g","masked":true},{"word":"newt"}],"left_out":[]}`,
		`{"text":"1. worm\n2. f***\n3. ratn*","name":"W0rm"}`: `{"words":[{"word":"worm","longer":["Wormwood"]},` +
			`{"word":"f***","masked":true},{"word":"ratn*","longer":["Ratna"]}],"left_out":[],"blocked_by":"worm"}`,
		`{"text":"idiot\n---","name":"Idiots"}`: `{"words":[{"word":"idiot"}],` +
			`"left_out":[{"line":2,"text":"---","reason":"not_a_word"}]}`,
		`{"text":"newt\ntoads?"}`: `{"words":[{"word":"newt"}],` +
			`"left_out":[{"line":2,"text":"toads?","reason":"syntax"}]}`,
		`{"text":"x,toad\ny,newt","columns":["","word"]}`: `{"words":[{"word":"toad"},{"word":"newt"}],"left_out":[],` +
			`"table":{"rows":[["x","toad"],["y","newt"]],"columns":["","word"]}}`,
	} {
		if got := strings.TrimSpace(string(preview(body).body)); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", body, got, want)
		}
	}
	wantStatus(t, "a name with a word that was only previewed", h.login("Worm"), 200)
	var patterns strings.Builder
	for i := range 2000 {
		fmt.Fprintf(&patterns, `%drats?\n`, i)
	}
	refusal := wantProblem(t, "many patterns", preview(`{"text":"`+patterns.String()+`"}`), 400, problem.BadRequest)
	wantContain(t, refusal.Detail, "looks like a pattern")
	wantProblem(t, "too long", preview(`{"text":"`+strings.Repeat(`rat\n`, 100_000)+`"}`), 413, problem.TooLarge)
}

func TestBlockedWordsAreNotPublic(t *testing.T) {
	h := startRealNamed(t, "")
	id := h.blockWords("rat")
	res := h.admin("GET", "/admin/v1/attachments/blocked_words/"+id, "")
	wantStatus(t, "an operator", res, 200)
	wantContain(t, res.Header.Get("Cache-Control"), "no-store")
	wantStatus(t, "a player", h.do("GET", "/api/v1/attachments/blocked_words/"+id, "", h.join("Ann")), 404)
	if config := string(h.do("GET", "/api/v1/config", "").body); strings.Contains(config, id) {
		t.Errorf("the config names the list: %s", config)
	}
}
