package model

import (
	"fmt"
	"maps"
	"net/url"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file has the model of groups, their actions and their reader.

// groupChange is something that a player or the staff has done to a group.
type groupChange struct {
	at    int64
	group board.GroupID
	by    *player // nil for the staff
	verb  verb

	text     string  // the group's name, or the template's title
	template string  // its ID
	editor   *player // who is added, or gets the group
	listed   bool
}

type verb string

const (
	founds    verb = "founds"
	follows   verb = "follows"
	renames   verb = "renames"
	lists     verb = "lists or unlists"
	draws     verb = "puts a template into"
	deletes   verb = "deletes a template of"
	appoints  verb = "adds an editor to"
	takesOver verb = "takes over"
	resigns   verb = "resigns from"
	dissolves verb = "dissolves"
	removes   verb = "removes"
	restores  verb = "restores"
	handsOver verb = "hands over"
)

// group is the result of a group's changes.
type group struct {
	id      board.GroupID
	name    string
	namedBy *player
	founder *player // nil until an editor agrees to lead
	editors []*player
	// editorSince says when each editor became one. It also has those who have been removed since.
	editorSince map[*player]int64
	templates   map[string]groupChange // by ID

	listed, dissolved, removed, shown bool
}

// groupAt replays the changes that players have made up to a time, and all moderation.
func (m *model) groupAt(id board.GroupID, at int64) group {
	g := group{id: id, name: neutralName(id), templates: map[string]groupChange{}, editorSince: map[*player]int64{}}
	named := false
	for _, c := range filter(m.groupChanges, func(c groupChange) bool { return c.group == id && (c.by == nil || c.at <= at) }) {
		g.applyRoles(c)
		switch {
		case m.removed(c.by, c.at):
		case c.verb == founds || c.verb == renames:
			g.name, g.namedBy, named = c.text, c.by, named || c.by != nil
		case c.verb == lists:
			g.listed = c.listed
		case c.verb == draws:
			g.templates[c.template] = c
		case c.verb == deletes:
			delete(g.templates, c.template)
		}
	}
	if g.namedBy != nil && !g.namedBy.existsAt(forever) { // the name may contain their own
		g.name = neutralName(id)
	}
	maps.DeleteFunc(g.editorSince, func(p *player, _ int64) bool { return !p.existsAt(at) })
	g.editors = filter(m.players, func(p *player) bool {
		since, isEditor := g.editorSince[p]
		return isEditor && !m.removedSince(p, since)
	})
	if !slices.Contains(g.editors, g.founder) {
		g.founder = nil
	}
	g.dissolved = g.dissolved || len(g.editorSince) == 0
	g.shown = !g.dissolved && !g.removed && (named || len(g.templates) > 0)
	return g
}

func neutralName(id board.GroupID) string { return "group " + string(id) }

// rankedGroup returns the name of the group for which a player's tiles count, or "".
func (m *model) rankedGroup(p *player) string {
	id := m.followed(p, m.closing())
	switch group := m.groupAt(id, forever); {
	case group.shown:
		return group.name
	case group.dissolved && m.groupAt(id, m.closing()).shown: // an erasure must not change the result
		return neutralName(id)
	}
	return ""
}

// applyRoles applies what a change does to the editors and to the whole group.
// Whoever uses a founder's rights has agreed to lead.
func (g *group) applyRoles(c groupChange) {
	switch {
	case c.verb == founds:
		g.founder, g.editorSince[c.by] = c.by, c.at
	case c.verb == takesOver || c.verb == lists || c.verb == renames && c.by != nil:
		g.founder = c.by
	case c.verb == appoints:
		g.founder, g.editorSince[c.editor] = c.by, c.at
	case c.verb == handsOver:
		g.founder, g.editorSince[c.editor] = c.editor, c.at
	case c.verb == resigns:
		delete(g.editorSince, c.by)
		if g.founder == c.by {
			g.founder = nil
		}
	case c.verb == dissolves:
		g.dissolved = true
	case c.verb == removes || c.verb == restores:
		g.removed = c.verb == removes
	}
}

func (m *model) groupIDs() (ids []board.GroupID) {
	for _, c := range filter(m.groupChanges, func(c groupChange) bool { return c.verb == founds }) {
		ids = append(ids, c.group)
	}
	return ids
}

// groups returns the groups for which keep is true.
func (m *model) groups(keep func(group) bool) (groups []group) {
	for _, id := range m.groupIDs() {
		groups = append(groups, m.groupAt(id, forever))
	}
	return filter(groups, keep)
}

func isShown(g group) bool { return g.shown }

// followed returns the group that a player followed at a time, or "".
func (m *model) followed(p *player, at int64) board.GroupID {
	return last(filter(m.groupChanges, func(c groupChange) bool {
		return c.by == p && p.existsAt(at) && c.at <= at && (c.verb == founds || c.verb == follows)
	})).group
}

func (m *model) followers(id board.GroupID) []*player {
	return filter(m.players, func(p *player) bool { return m.followed(p, forever) == id })
}

// foundGroup first places the tiles that a founder needs.
func (g *game) foundGroup() {
	p := g.somebody()
	if g.banned(p) || len(g.groupIDs()) >= 3 {
		return
	}
	for len(byPlayer(g.writes, p)) < 5 {
		g.open()
		g.placeAs(p, pick(g, g.openTiles()), g.colour())
		g.nextMoment()
	}
	name := fmt.Sprint("Owls", g.number(g.now))
	g.tell("%s founds %s", p.name, name)
	founded, _ := send(g, true, func() (board.Group, error) { return g.api(p).FoundGroup(g.ctx, name) })
	g.groupChanges = append(g.groupChanges, groupChange{at: g.now, group: founded.ID, by: p, verb: founds, text: name})
}

// changeGroup sends the request for a change, and adds the change to the model unless it must be refused.
func (g *game) changeGroup(c groupChange, allowed bool, method, path string, body any) {
	who := "the staff"
	if c.by != nil {
		who = c.by.name
		allowed = allowed && !g.banned(c.by)
	}
	// Each attempt looks up the address, because an edge has a new address after a crash.
	request := func() ([]byte, error) {
		if c.by == nil {
			return g.call(g.admin.Token, method, g.admin.URL+"/admin/v1"+path, body)
		}
		return g.call(c.by.token, method, g.url+"/api/v1"+path, body)
	}
	g.tell("%s %s %s %s %s", who, c.verb, g.groupAt(c.group, forever).name, c.template, c.text)
	if _, done := send(g, allowed, request); done {
		c.at = g.now
		g.groupChanges = append(g.groupChanges, c)
		if c.by == nil {
			g.protect()
		}
	}
}

func (g *game) followGroup() {
	if id := pick(g, g.groups(isShown)).id; id != "" {
		g.follow(g.somebody(), id)
	}
}

func (g *game) follow(p *player, id board.GroupID) {
	g.changeGroup(groupChange{group: id, by: p, verb: follows}, true, "PUT", "/me/group", map[string]any{"group": id})
}

// byEditor returns the action in which an editor makes one kind of change.
func byEditor(v verb) func(*game) { return func(g *game) { g.editGroup(v) } }

func (g *game) editGroup(v verb) {
	group := pick(g, g.groups(isShown))
	c := groupChange{group: group.id, by: pick(g, group.editors), verb: v}
	if v == resigns && group.founder != nil && g.roll(2) == 0 {
		c.by = group.founder
	}
	similar := filter(g.groupChanges, func(old groupChange) bool { return old.by == c.by && old.group == c.group && old.verb == c.verb })
	if !group.shown || c.by == nil || len(similar) >= 2 { // a group remembers only a few revisions by each author
		return
	}
	g.compare(reader{"groups", (*game).readGroups}) // an erasure takes a moment to reach them
	path, leads := "/groups/"+string(group.id), group.founder == nil || group.founder == c.by
	inResult := g.resultIsFinal() && len(g.groupAt(group.id, g.closing()).editorSince) > 0
	switch n := g.number(g.now); c.verb {
	case renames:
		c.text = fmt.Sprint("Owls", n)
		g.changeGroup(c, leads && !inResult, "PUT", path+"/name", map[string]any{"name": c.text})
	case lists:
		c.listed = !group.listed
		g.changeGroup(c, leads, "PUT", path+"/listed", map[string]any{"listed": c.listed})
	case appoints:
		c.editor = g.somebody()
		if slices.Contains(group.editors, c.editor) || len(group.editorSince) == board.GroupEditorsMax {
			return
		}
		g.follow(c.editor, group.id)
		g.nextMoment()
		g.changeGroup(c, leads && g.followed(c.editor, forever) == group.id, "POST", path+"/editors", map[string]any{"name": c.editor.name})
	case takesOver:
		g.changeGroup(c, leads, "POST", path+"/founder", nil)
	case resigns:
		g.changeGroup(c, len(group.editors) > 1, "DELETE", path+"/editors?name="+url.QueryEscape(c.by.name), nil)
	case dissolves:
		g.changeGroup(c, leads && !inResult, "DELETE", path, nil)
	case draws:
		c.template, c.text = pick(g, []string{"a", "b"}), fmt.Sprint("Title ", n)
		edit := board.TemplateEdit{Version: g.templateVersion(c), Title: c.text, Picture: uniquePicture(n)}
		g.changeGroup(c, true, "PUT", path+"/templates/"+c.template, edit)
	case deletes:
		// Only somebody else's, because a group may forget a template that its only author deletes.
		if c.template = pick(g, slices.Sorted(maps.Keys(group.templates))); c.template != "" && group.templates[c.template].by != c.by {
			g.changeGroup(c, true, "DELETE", fmt.Sprintf("%s/templates/%s?version=%d", path, c.template, g.templateVersion(c)), nil)
		}
	}
}

// templateVersion reads the version of a change's template from the node. It is 0 for a new one.
func (g *game) templateVersion(c groupChange) uint64 {
	templates := must(g.api(nil).Group(g.ctx, board.GroupVersion{ID: c.group})).Templates
	return last(filter(templates, func(t board.Template) bool { return t.ID == c.template })).Version
}

// uniquePicture returns a picture that spells a number. Its first tile has a colour that players use.
func uniquePicture(n int) *board.Picture {
	picture := &board.Picture{Width: 3, Height: 1, Tiles: []byte{byte(1 + n%(colours-1)), byte(n % 16), byte(n / 48 % 16)}}
	for _, entry := range board.DefaultSettings().Palette {
		picture.Palette = append(picture.Palette, entry.RGB)
	}
	return picture
}

// moderateGroup lets the staff make one decision.
func (g *game) moderateGroup() {
	group := pick(g, g.groups(func(g group) bool { return g.shown || g.removed && !g.dissolved }))
	c := groupChange{group: group.id, verb: pick(g, []verb{deletes, renames, removes})}
	path, by := "/groups/"+string(group.id), g.admin.By
	switch {
	case group.id == "":
	case group.removed:
		c.verb = restores
		g.changeGroup(c, true, "POST", path+"/restore", map[string]any{"by": by})
	case c.verb == removes:
		g.changeGroup(c, true, "DELETE", path+"?by="+by, nil)
	case c.verb == renames:
		c.text = fmt.Sprint("Owls", g.number(g.now))
		g.changeGroup(c, true, "PUT", path+"/name", map[string]any{"name": c.text, "by": by})
	case len(group.templates) > 0:
		c.template = pick(g, slices.Sorted(maps.Keys(group.templates)))
		g.changeGroup(c, true, "DELETE", path+"/templates/"+c.template+"?by="+by, nil)
	}
}

// handOverGroup lets the staff make somebody the founder. Usually, they follow the group first.
func (g *game) handOverGroup() {
	group, heir := pick(g, g.groups(isShown)), g.somebody()
	if !group.shown || group.founder == heir || len(group.editorSince) == board.GroupEditorsMax {
		return
	}
	g.compare(reader{"groups", (*game).readGroups}) // an erasure takes a moment to reach them
	if g.roll(4) < 3 {
		g.follow(heir, group.id)
		g.nextMoment()
	}
	_, edits := group.editorSince[heir]
	allowed := !g.banned(heir) && (edits || g.followed(heir, forever) == group.id)
	c := groupChange{group: group.id, verb: handsOver, editor: heir, text: heir.name}
	g.changeGroup(c, allowed, "PUT", "/groups/"+string(group.id)+"/founder", map[string]any{"user": heir.name})
}

func (g *game) readGroups(got, want *lines) {
	for _, id := range g.groupIDs() {
		shown, err := g.api(nil).Group(g.ctx, board.GroupVersion{ID: id})
		if !found(err) {
			continue
		}
		activity := decode[board.GroupActivity](g.get(fmt.Sprintf("/api/v1/groups/%s/activity", id)))
		got.add("%s has %d followers", shown.Name, activity.Followers)
		for i, editor := range shown.Editors {
			if editor != "" { // the place of a founder
				got.add("%s has the editor %s (founder: %t)", shown.Name, editor, i == 0)
			}
		}
		for _, t := range shown.Templates {
			file := g.get(fmt.Sprintf("/api/v1/groups/%s/pictures/%s", id, t.Picture))
			got.add("%s has the template %s, %q: %v", shown.Name, t.ID, t.Title, must(board.DecodePicture(file, t.Width, t.Height)).Tiles)
		}
	}
	for _, group := range g.groups(isShown) {
		want.add("%s has %d followers", group.name, len(g.followers(group.id)))
		for _, editor := range group.editors {
			want.add("%s has the editor %s (founder: %t)", group.name, editor.name, editor == group.founder)
		}
		for id, c := range group.templates {
			want.add("%s has the template %s, %q: %v", group.name, id, c.text, uniquePicture(g.number(c.at)).Tiles)
		}
	}
}
