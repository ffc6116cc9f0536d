package moderate

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// bansListedMax is the largest and the default size of a page of bans. Older ones are on the next page.
const bansListedMax = 10_000

// Bans lists, sets and lifts bans.
type Bans struct {
	Moderation *moderation.Service
	Registry   *people.Service
	Users      *staff.UserFinder
}

// Routes returns the routes of bans.
func (h *Bans) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/bans", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getBans},
		{Method: "POST", Path: "/bans", Role: route.Moderator, Handle: h.postBan},
		{Method: "DELETE", Path: "/bans/{user}", Role: route.Moderator, Handle: h.deleteBan},
	}
}

// getBans answers GET /bans?q=TEXT&active=1&offset=N&limit=N, newest first.
func (h *Bans) getBans(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	offset, offsetErr := strconv.Atoi(cmp.Or(query.Get("offset"), "0"))
	limit, limitErr := strconv.Atoi(cmp.Or(query.Get("limit"), strconv.Itoa(bansListedMax)))
	onlyActive, activeErr := strconv.ParseBool(cmp.Or(query.Get("active"), "0"))
	malformed := errors.Join(offsetErr, limitErr, activeErr) != nil
	if malformed || offset < 0 || limit < 1 || limit > bansListedMax {
		return staff.BadRequestf("offset must be 0 or more, limit 1 to %d, and active 0 or 1", bansListedMax)
	}

	bans, err := h.Moderation.Bans(r.Context())
	if err != nil {
		return err
	}
	if onlyActive {
		bans = slices.DeleteFunc(bans, func(ban board.Ban) bool { return !staff.InFuture(ban.UntilMs) })
	}
	if text := query.Get("q"); text != "" {
		bans = h.search(r.Context(), bans, text)
	}
	bans = bans[min(offset, len(bans)):]
	bans = bans[:min(limit, len(bans))]
	named := staff.ListWithNames(r.Context(), h.Registry.Directory, naming.Namer.Ban, bans)
	return httpjson.Write(w, http.StatusOK, named)
}

// search returns the bans whose names or reasons contain the text. The result still has IDs instead of names.
func (h *Bans) search(ctx context.Context, bans []board.Ban, text string) []board.Ban {
	matches := names.Search(text)
	var found []board.Ban
	for i, named := range staff.ListWithNames(ctx, h.Registry.Directory, naming.Namer.Ban, bans) {
		if matches(string(named.User), string(named.By), named.Reason, named.Why) {
			found = append(found, bans[i])
		}
	}
	return found
}

// banRequest is the body of POST /bans. Its field Why is the moderators' own note.
type banRequest struct {
	User    string `json:"user"`
	UntilMs *int64 `json:"until_ms"` // Unix milliseconds; none: for ever
	Reason  string `json:"reason"`   // what the banned user reads
	Unseen  bool   `json:"unseen"`   // allow a user that the board has never seen
	Shorten bool   `json:"shorten"`  // also replace a ban that ends later, as operators always do
	staff.Authorship
}

func (h *Bans) postBan(w http.ResponseWriter, r *http.Request) error {
	var body banRequest
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	untilMs := board.BannedForever
	if body.UntilMs != nil {
		untilMs = *body.UntilMs
	}
	if !staff.InFuture(untilMs) {
		return problem.New(problem.BadRequest,
			"until_ms must be in the future. Leave it out for a permanent ban. To lift a ban, delete it")
	}
	return h.setBan(w, r, body, untilMs)
}

// deleteBan answers DELETE /bans/{user}?why=TEXT.
func (h *Bans) deleteBan(w http.ResponseWriter, r *http.Request) error {
	const liftedUntilMs = 0 // a ban that ends at this time is lifted
	author, err := staff.AuthorshipInQuery(r)
	if err != nil {
		return err
	}
	body := banRequest{User: auth.PathName(r, "user"), Authorship: author}
	return h.setBan(w, r, body, liftedUntilMs)
}

// setBan replaces a user's ban, and answers with the end of the ban that applies afterwards.
func (h *Bans) setBan(w http.ResponseWriter, r *http.Request, body banRequest, untilMs int64) error {
	if err := checkBanTexts(body.Why, body.Reason); err != nil {
		return err
	}
	resolve := h.Users.Resolve
	if body.Unseen {
		resolve = h.Users.ResolveEvenUnseen
	}
	user, err := resolve(r.Context(), body.User)
	if err != nil {
		return err
	}
	if err := staff.CheckOutranks(r, h.Registry, user); err != nil {
		return err
	}
	endsMs, err := h.Moderation.Ban(r.Context(), moderation.BanRequest{
		Ban: board.Ban{
			User:    user,
			UntilMs: untilMs,
			By:      board.UserID(body.By),
			Why:     body.Why,
			Reason:  body.Reason,
		},
		Shorten:    body.Shorten,
		ByOperator: route.CallerOf(r).Has(route.Operator),
	})
	if err != nil {
		return err
	}
	name := staff.NameOf(r.Context(), h.Registry.Directory, user)
	return httpjson.Write(w, http.StatusOK, map[string]any{"user": name, "until_ms": endsMs})
}

// checkBanTexts refuses a reason that cannot be shown, or that is too long together with the moderators' note.
func checkBanTexts(why, reason string) error {
	if err := staff.CheckText(reason); err != nil {
		return staff.BadRequestf("reason: %v", err)
	}
	ban := board.Ban{Why: why, Reason: reason}
	if err := ban.CheckTexts(); err != nil {
		return problem.New(problem.BadRequest, err.Error())
	}
	return nil
}
