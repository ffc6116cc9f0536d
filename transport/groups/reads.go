package groups

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/problem"
)

// How long caches may keep answers.
// A picture never changes, but one that moderators have removed has to leave the caches.
const (
	cacheGroup    = "public, max-age=1"
	cacheActivity = "public, max-age=5"
	cachePicture  = "public, max-age=600, s-maxage=60"
)

// encodedMax is how many encoded groups a node keeps, at up to 12 KB each. The least recently used is evicted.
const encodedMax = 1024

// encodedKey has all that a group's JSON depends on. An editor's name can change while the version stays.
type encodedKey struct {
	board.GroupVersion
	editors [board.GroupEditorsMax]board.UserID
}

type encodedGroup struct {
	body []byte
	etag string
}

// getGroup answers GET /api/v1/groups/{group}?version=N.
func (a *API) getGroup(w http.ResponseWriter, r *http.Request) error {
	version, _ := strconv.ParseUint(r.URL.Query().Get("version"), 10, 64) // 0 takes any
	encoded, err := a.encode(r.Context(), groupOf(r), version)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", cacheGroup)
	respond.Write(w, r, respond.Content{MediaType: respond.JSON, Body: encoded.body, ETag: encoded.etag})
	return nil
}

// writeGroup answers a change with the group as it is now.
func (a *API) writeGroup(w http.ResponseWriter, r *http.Request, id board.GroupID) error {
	encoded, err := a.encode(r.Context(), id, 0)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, json.RawMessage(encoded.body))
}

// encode returns a group's JSON, with the names of its editors. All followers share the bytes.
func (a *API) encode(ctx context.Context, id board.GroupID, version uint64) (encodedGroup, error) {
	g, err := a.deps.Groups.Group(ctx, id, version)
	if err != nil {
		return encodedGroup{}, err
	}
	nameEditors := func(n naming.Namer) { naming.Each(g.Editors, n.User) } // an ID may be a former name
	if err := naming.Apply(ctx, a.deps.Names.Directory, nameEditors); err != nil {
		return encodedGroup{}, err
	}
	key := encodedKey{GroupVersion: board.GroupVersion{ID: id, Version: g.Version}}
	copy(key.editors[:], g.Editors)
	if cached, ok := a.encoded.Get(key); ok {
		return cached, nil
	}
	g.Templates = append([]board.Template{}, g.Templates...) // never null
	body, err := json.Marshal(g)
	if err != nil {
		return encodedGroup{}, problem.Bug(err)
	}
	sum := sha256.Sum256(body)
	encoded := encodedGroup{body, hex.EncodeToString(sum[:8])}
	a.encoded.Add(key, encoded)
	return encoded, nil
}

// getPicture answers GET /api/v1/groups/{group}/pictures/{picture}.
func (a *API) getPicture(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("picture")
	plain, gzipped, err := a.deps.Groups.Picture(r.Context(), groupOf(r), id)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", cachePicture)
	respond.Write(w, r, respond.Content{MediaType: "application/octet-stream", Body: plain, Gzipped: gzipped, ETag: id})
	return nil
}

// getActivity answers GET /api/v1/groups/{group}/activity.
func (a *API) getActivity(w http.ResponseWriter, r *http.Request) error {
	g, err := a.deps.Groups.Summary(r.Context(), groupOf(r))
	if err != nil {
		return err
	}
	counted, err := a.deps.Groups.Reserve(r.Context(), board.ReserveRequest{Group: g.ID})
	if err != nil {
		return problem.Refusal(board.CodeBusy, 0)
	}
	activity := board.GroupActivity{Followers: g.Followers, Helping: counted.Helping}
	return httpjson.WriteCached(w, http.StatusOK, cacheActivity, activity)
}
