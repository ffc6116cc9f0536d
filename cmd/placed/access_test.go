package main

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/test/kit/testport"
)

// This file crosses the four switches that decide who may see a board with all that can happen to the board.

const accessSecret = "an identity provider's secret of over 32 bytes"

var flagsOfMode = map[string]string{
	"open":     "",
	"invite":   "",
	"accounts": "--public-url http://127.0.0.1:1",
	"jwt":      "--jwt-alg HS256 --jwt-issuer i --jwt-audience a",
	"proxy":    "--trusted-proxies 127.0.0.1",
}

type accessSwitches struct {
	mode                         string
	private, guestList, roomCode bool
}

// accessBoard is a board with people who came before and after its switches were set.
type accessBoard struct {
	*testNode
	accessSwitches
	texts                                    map[string]string // the desk's English texts
	earlyVisitor, earlyPlayer, guest, atDesk visitor
}

// TestAccessSurvives moves each board to an empty data directory. TestAccessSurvivesOnCassandra moves it to a keyspace.
func TestAccessSurvives(t *testing.T) {
	crossAccessSwitches(t, func(*testing.T) []string { return nil })
}

// crossAccessSwitches tests every combination of the switches. otherStore returns the flags of an empty store.
func crossAccessSwitches(t *testing.T, otherStore func(*testing.T) []string) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	var texts map[string]map[string]string
	testjson.Decode(t, []byte(readText(t, "../../client/web/src/features/desk/texts.json")), &texts)
	for mode := range flagsOfMode {
		t.Run(mode, func(t *testing.T) {
			switch mode {
			case "jwt":
				t.Setenv("PLACED_JWT_SECRET", accessSecret)
			case "accounts": // nobody signs in with an account, so the provider gets no request
				t.Setenv("PLACED_ACCOUNTS", `[{"provider":"oauth2","client_id":"i","client_secret":"s",
					"auth_url":"http://127.0.0.1:1","token_url":"http://127.0.0.1:1","user_url":"http://127.0.0.1:1"}]`)
			}
			var boards sync.WaitGroup // they run side by side, because each waits for seconds in its reset
			for bits := range 8 {
				switches := accessSwitches{mode, bits&1 != 0, bits&2 != 0, bits&4 != 0}
				boards.Go(func() {
					t.Run(fmt.Sprintf("%+v", switches), func(t *testing.T) {
						newAccessBoard(t, switches, texts["en"]).checkAllChanges(otherStore(t))
					})
				})
			}
			boards.Wait()
		})
	}
}

func newAccessBoard(t *testing.T, switches accessSwitches, texts map[string]string) *accessBoard {
	b := &accessBoard{accessSwitches: switches, texts: texts}
	b.testNode = startServe(t, "--width=50", "--height=50", "--cooldown=0s")
	b.earlyVisitor = b.signIn("/api/v1/anonymous", "", nil)
	b.earlyPlayer = b.signIn("/api/login/Early", "", http.Header{"Origin": {b.board}})
	if b.earlyVisitor.token == "" || b.earlyPlayer.token == "" {
		t.Fatal("a new board has refused a newcomer")
	}
	b.settings("set", "--title=4b", fmt.Sprint("--private=", b.private), fmt.Sprint("--invites-only=", b.guestList))
	if b.roomCode {
		b.mustCtl("room", "new")
	}
	b.stop()
	// A reset opens its ports again, and the kernel could meanwhile give ports of its own choice to another board.
	b.start(b.dir, "--auth", b.mode, "--listen", testport.Command.Free(t), "--admin-listen", testport.Command.Free(t))
	b.guest, b.atDesk = b.admit("Ann"), b.admit("Teacher")
	b.mustCtl("moderator", "add", "Teacher", "--existing")
	return b
}

func (b *accessBoard) start(dir string, flags ...string) {
	b.testNode = startServe(b.t, slices.Concat([]string{"--data-dir", dir}, strings.Fields(flagsOfMode[b.mode]), flags)...)
}

// signIn returns a visitor without a token if the board refuses the request.
func (b *accessBoard) signIn(path, body string, header http.Header) visitor {
	answer := visitor{t: b.t, url: b.board, header: header}.send("POST", path, body)
	return visitor{t: b.t, token: decodeReply[client.SignedIn](answer).Token}
}

// admit signs somebody in with an invite, or through the operator's sign-in service.
func (b *accessBoard) admit(name string) visitor {
	switch b.mode {
	case "proxy":
		return visitor{t: b.t, header: http.Header{"X-Forwarded-User": {name}}}
	case "jwt":
		encode := base64.RawURLEncoding.EncodeToString
		claims := fmt.Appendf(nil, `{"iss":"i","aud":"a","sub":%q,"exp":%d}`, name, time.Now().Add(time.Hour).Unix())
		signed := encode([]byte(`{"alg":"HS256"}`)) + "." + encode(claims)
		mac := hmac.New(sha256.New, []byte(accessSecret))
		mac.Write([]byte(signed))
		return visitor{t: b.t, token: signed + "." + encode(mac.Sum(nil))}
	}
	var invites []client.Invitation
	b.ctlJSON(&invites, "invite", "create", "1")
	return b.signIn("/api/v1/invite", fmt.Sprintf(`{"invite":%q,"name":%q}`, invites[0].Link, name), nil)
}

func (b *accessBoard) checkAllChanges(otherStore []string) {
	original := b.checkSentence("at first")
	wantOriginal := func(when string) {
		if got := b.checkSentence(when); got != original {
			b.t.Errorf("%s, the desk says %q, want %q", when, got, original)
		}
	}
	b.mustCtl("event", "next", "--yes", "--wait")
	b.settings("set", "--no-frozen")
	wantOriginal("in the next event")

	archive := filepath.Join(b.t.TempDir(), "board.tar")
	b.mustCtl("board", "reset", "--yes", "--backup", archive)
	wantOriginal("after a reset")

	b.settings("set", "--title=Open", "--private=false", "--invites-only=false")
	if b.mode == "open" || b.mode == "accounts" {
		b.mustCtl("room", "off")
	}
	want := b.checkSentence("when open to all")
	if b.private {
		want = original
	}
	b.earlyVisitor = b.signIn("/api/v1/anonymous", "", nil) // somebody who came while the board was open to all
	message := b.restore(archive, b.dir)
	if got := b.checkSentence("after a restore"); got != want || !strings.Contains(message, want) {
		b.t.Errorf("the desk says %q, and the restore has said %q; want %q", got, message, want)
	}

	wantContains(b.t, b.restore(archive, filepath.Join(b.t.TempDir(), "data"), otherStore...), original)
	wantOriginal("after a move")
}

// restore restores an archive, serves the result, and returns what the restore has printed.
func (b *accessBoard) restore(archive, dir string, store ...string) string {
	b.stop()
	r := runPlaced(b.t.Context(), append([]string{"restore", archive, "--yes", "--data-dir", dir}, store...)...)
	if r.code != 0 {
		b.t.Fatalf("the restore has failed: %+v", r)
	}
	b.start(dir, store...)
	return r.stdout
}

// deskSentence builds the desk's sentence as the page does.
func (b *accessBoard) deskSentence() string {
	b.atDesk.url = b.board
	access := b.atDesk.overview().Access
	key := "desk.access.public"
	if access.Private {
		key = "desk.access.private"
	}
	switch {
	case access.Players == board.AudienceAnybody:
		key += "Anybody"
	case access.Players == board.AudienceRoomCode && access.Private:
		key += "ByCode"
	}
	return strings.Replace(b.texts[key], "{players}", b.texts["desk.audience."+string(access.Players)], 1)
}

// checkSentence returns the desk's sentence, and checks that everybody can do what it says, and no more.
func (b *accessBoard) checkSentence(when string) string {
	var status board.Status
	eventually(b.t, "the settings to be active", func() bool {
		b.ctlJSON(&status, "status")
		return status.InForce && status.Readiness.Ready
	})
	sentence := b.deskSentence()
	wantContains(b.t, b.mustCtl("status").stdout, sentence)
	says := func(words string) bool { return strings.Contains(sentence, words) }
	anybody := says("Everybody can see the board and paint")
	var room client.Room
	b.ctlJSON(&room, "room", "show")
	withCode := b.signIn("/api/v1/anonymous", "", http.Header{"Placed-Room": {room.Code}})
	keptMode := b.mode == "open" // a change of the mode signs everybody out
	for _, person := range []struct {
		name     string
		visitor  visitor
		isPlayer bool
	}{
		{"a stranger", visitor{t: b.t}, false},
		{"a stranger who asks for an identity", b.signIn("/api/v1/anonymous", "", nil), anybody},
		{"a stranger with the room code", withCode, anybody || says("people with the room code")},
		{"an early visitor", b.earlyVisitor, anybody || says("earlier visitors")},
		{"an early player", b.earlyPlayer, anybody || keptMode && says("earlier")},
		{"a guest", b.guest, true},
	} {
		person.visitor.url = b.board
		if got := person.visitor.mayPaint(); got != person.isPlayer {
			b.t.Errorf("%s, the desk says %q, but %s can paint: %t", when, sentence, person.name, got)
		}
		want := http.StatusUnauthorized
		if person.isPlayer || says("Everybody can see") {
			want = http.StatusOK
		}
		for _, path := range []string{"/api/v1/board", "/api/v1/tiles/1/1", "/archive/"} {
			if got := person.visitor.send("GET", path, ""); got.status != want {
				b.t.Errorf("%s, the desk says %q, but %s gets %d for %s", when, sentence, person.name, got.status, path)
			}
		}
	}
	return sentence
}

// mayPaint tries to place a tile. It retries only while the board has given no final answer.
func (v visitor) mayPaint() bool {
	header := http.Header{"Idempotency-Key": {rand.Text()}}
	maps.Copy(header, v.header)
	v.header = header
	var answer reply
	eventually(v.t, "a final answer to the placement", func() bool {
		answer = v.send("POST", "/api/v1/placements", `{"x":1,"y":1,"colour":5}`)
		return answer.status != http.StatusAccepted && answer.status < http.StatusInternalServerError
	})
	if answer.status != http.StatusOK {
		answer.want(http.StatusUnauthorized)
	}
	return answer.status == http.StatusOK
}
