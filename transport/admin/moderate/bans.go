package moderate

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Bans handles the routes of this file.
type Bans struct {
	Registry   *people.Service
	Moderation *moderation.Service
	Users      *staff.UserFinder
}

// Routes returns the table of routes.
func (a *Bans) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/bans", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.getBans},
		{Method: "POST", Path: "/bans", Role: route.Moderator, Handle: a.postBan},
		{Method: "DELETE", Path: "/bans/{user}", Role: route.Moderator, Handle: a.deleteBan},
	}
}

// banRequest is the body of POST /bans.
type banRequest struct {
	User             string `json:"user"`
	UntilMs          *int64 `json:"until_ms"` // Unix milliseconds; none: for ever
	Reason           string `json:"reason"`   // what the banned user reads
	Unseen           bool   `json:"unseen"`   // allow a user that the board has never seen
	Shorten          bool   `json:"shorten"`  // at the desk, also replace a ban that ends later
	staff.Authorship        // Why is the moderators' own note
}

// bansListedMax is the largest and the default size of a page of bans. Older ones are on the next page.
const bansListedMax = 10_000

// getBans answers GET /bans?q=TEXT&active=1&offset=N&limit=N, newest first.
func (a *Bans) getBans(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	offset, offsetErr := strconv.Atoi(cmp.Or(query.Get("offset"), "0"))
	limit, limitErr := strconv.Atoi(cmp.Or(query.Get("limit"), strconv.Itoa(bansListedMax)))
	active, activeErr := strconv.ParseBool(cmp.Or(query.Get("active"), "0"))
	if cmp.Or(offsetErr, limitErr, activeErr) != nil || offset < 0 || limit < 1 || limit > bansListedMax {
		return problem.New(problem.BadRequest, "offset must be 0 or more, limit 1 to "+strconv.Itoa(bansListedMax)+", and active 0 or 1")
	}
	bans, err := a.Moderation.Bans(r.Context())
	if err != nil {
		return err
	}
	if active {
		bans = slices.DeleteFunc(bans, func(ban board.Ban) bool { return !staff.InFuture(ban.UntilMs) })
	}
	if query.Get("q") != "" {
		matches, named := names.Search(query.Get("q")), staff.ListWithNames(r.Context(), a.Registry, naming.Namer.Ban, bans)
		var found []board.Ban
		for i, ban := range named {
			if matches(string(ban.User), string(ban.By), ban.Reason, ban.Why) {
				found = append(found, bans[i])
			}
		}
		bans = found
	}
	bans = bans[min(offset, len(bans)):]
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), a.Registry, naming.Namer.Ban, bans[:min(limit, len(bans))]))
}

func (a *Bans) postBan(w http.ResponseWriter, r *http.Request) error {
	var body banRequest
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	until := board.BannedForever
	if body.UntilMs != nil {
		until = *body.UntilMs
	}
	if !staff.InFuture(until) {
		return problem.New(problem.BadRequest, "until_ms must be in the future. Leave it out for a permanent ban. To lift a ban, delete it")
	}
	return a.setBan(w, r, body, until)
}

// deleteBan takes who and why from the query, because a DELETE has no body.
func (a *Bans) deleteBan(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	body := banRequest{User: auth.PathName(r, "user"), Authorship: staff.Authorship{By: query.Get("by"), Why: query.Get("why")}}
	if err := body.Check(r); err != nil {
		return err
	}
	return a.setBan(w, r, body, 0)
}

func (a *Bans) setBan(w http.ResponseWriter, r *http.Request, b banRequest, untilMs int64) error {
	if err := checkBanTexts(b.Why, b.Reason); err != nil {
		return err
	}
	user, err := a.Users.ResolveUser(r.Context(), b.User, b.Unseen)
	if err != nil {
		return err
	}
	if err := staff.CheckOutranks(r, a.Registry, user); err != nil {
		return err
	}
	ban := board.Ban{User: user, UntilMs: untilMs, By: board.UserID(b.By), Why: b.Why, Reason: b.Reason}
	request := moderation.BanRequest{Ban: ban, Shorten: b.Shorten, ByOperator: route.CallerOf(r).Has(route.Operator)}
	if untilMs, err = a.Moderation.Ban(r.Context(), request); err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, map[string]any{"user": staff.NameOf(r.Context(), a.Registry, user), "until_ms": untilMs})
}

// checkBanTexts refuses a reason that cannot be shown, or that is too long together with the moderators' note.
func checkBanTexts(why, reason string) error {
	if fault := staff.TextFault(reason); fault != "" {
		return staff.BadRequestf("reason: %s", fault)
	}
	if err := (&board.Ban{Why: why, Reason: reason}).CheckTexts(); err != nil {
		return staff.BadRequestf("%v", err)
	}
	return nil
}
