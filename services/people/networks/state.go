package networks

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

const (
	dayMs = 24 * 60 * 60 * 1000
	// saltUsedMs is how long new records get their IDs from a salt. Then another salt takes over.
	saltUsedMs = 30 * dayMs
	// saltKeptMs is the age at which a salt is deleted. Until then, closing one of its IDs still refuses newcomers.
	// So rotating the salt reopens no network, and moderators can still close the network of an ongoing raid.
	saltKeptMs = saltUsedMs + 7*dayMs
	// closedMax is how many networks can be closed at once. More would not fit into a commit, and are refused.
	closedMax = 500
	// idBytes is the length of an ID before it is written in hexadecimal.
	idBytes = 8
)

// state is what all nodes have to agree on.
type state struct {
	Salts  []salt           `json:"salts,omitempty"`  // oldest first
	Closed map[string]int64 `json:"closed,omitempty"` // by ID: the end of the closure in Unix milliseconds
}

var stateRow = row[state]{Partition: store.Claims(0), Key: store.NetworkPrefix + "state"}

// salt is the random part of the key from which IDs are derived.
type salt struct {
	Random string `json:"random"`
	MadeMs int64  `json:"made_ms"`
}

// id returns the ID of a network. key is the session key.
func (s salt) id(key []byte, network netip.Prefix) string {
	h := hmac.New(sha256.New, key)
	h.Write([]byte("placed network v1\n" + s.Random + "\n" + network.String()))
	return hex.EncodeToString(h.Sum(nil)[:idBytes])
}

// isID reports whether a text has the form of a network's ID.
func isID(text string) bool {
	raw, _ := hex.DecodeString(text)
	return len(raw) == idBytes && hex.EncodeToString(raw) == text
}

// saltInUse returns the salt for new records, or false if a new one is due.
func (st *state) saltInUse(nowMs int64) (salt, bool) {
	if len(st.Salts) == 0 {
		return salt{}, false
	}
	newest := st.Salts[len(st.Salts)-1]
	return newest, nowMs < newest.MadeMs+saltUsedMs
}

// renewSalt adds a salt if one is due.
func (st *state) renewSalt(nowMs int64) {
	if _, ok := st.saltInUse(nowMs); !ok {
		st.Salts = append(st.Salts, salt{Random: rand.Text(), MadeMs: nowMs})
	}
}

// expire deletes old salts, and closures that have ended.
func (st *state) expire(nowMs int64) {
	st.Salts = slices.DeleteFunc(st.Salts, func(s salt) bool { return nowMs >= s.MadeMs+saltKeptMs })
	maps.DeleteFunc(st.Closed, func(_ string, untilMs int64) bool { return untilMs <= nowMs })
}

// setClosed sets the end of a network's closure. A time that has passed opens the network.
func (st *state) setClosed(id string, untilMs, nowMs int64) error {
	if st.Closed == nil {
		st.Closed = map[string]int64{}
	}
	st.Closed[id] = untilMs
	st.expire(nowMs)
	if len(st.Closed) > closedMax {
		return fmt.Errorf("%w: %d networks are closed already. Leave this one open, and set a room code instead",
			board.ErrRefused, closedMax)
	}
	return nil
}

// CarryState gives a restored or reset board the salts and the closed networks of a newer board.
// Otherwise, a restore would open networks and bring back expired salts. It returns how many closures were new.
//
// Set keepOwn if the newer board lacks some of the restored board's history.
// CarryState then adds to the restored board's state, and does not replace it.
// CarryState skips a state that it cannot read, and calls unreadable.
func CarryState(
	ctx context.Context, from, to store.Store, keepOwn bool, unreadable func(error),
) (closed int, _ error) {
	other, stored, err := stateRow.read(ctx, from)
	if err != nil {
		unreadable(err)
	}
	if stored == nil {
		return 0, nil
	}
	_, err = stateRow.update(ctx, to, func(st *state) error {
		closed = 0 // this function runs again after a conflict
		for id, untilMs := range other.Closed {
			if untilMs > st.Closed[id] {
				closed++
			}
		}
		if keepOwn {
			st.add(&other)
			st.expire(time.Now().UnixMilli())
		} else {
			*st = other
		}
		return nil
	})
	return closed, err
}

// add adds the salts and the closures of another state, as far as there is room.
func (st *state) add(other *state) {
	for _, s := range other.Salts {
		if !slices.Contains(st.Salts, s) {
			st.Salts = append(st.Salts, s)
		}
	}
	slices.SortStableFunc(st.Salts, func(a, b salt) int { return cmp.Compare(a.MadeMs, b.MadeMs) })
	if st.Closed == nil {
		st.Closed = map[string]int64{}
	}
	for id, untilMs := range other.Closed {
		if len(st.Closed) < closedMax || st.Closed[id] != 0 {
			st.Closed[id] = max(st.Closed[id], untilMs)
		}
	}
}
