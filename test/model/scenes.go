package model

import (
	"slices"
	"strings"
)

// scenes are lists of actions that must meet in this order to break a promise. Chance alone seldom brings them together.
// Each seed plays one scene.
var scenes = []string{
	// A restore keeps newer moderation, and what players have reported.
	"place, back up, remove, restore, look, back up, undo a removal, restore",
	"place, back up, ban or unban, rename, restore, look, erase, restore",
	"place, back up, join, report, restore, look, roll back an area, restore, look, undo",
	"place, join, place, back up, remove, reset, place, roll back an area, restore",
	"found a group, put a template, back up, moderate a group, restore, look, moderate a group, next event, move",

	// Jobs cover the tiles that a smaller size hides.
	"place, resize, remove, resize",
	"place, resize, next event, resize",
	"place, next event, resize, roll back one placement, look, undo, look, roll back",

	// After the closing, only moderation changes an event.
	"place, set the title, close or open, set the title, resize, look, plan and wait, look, " +
		"next event, look, next event, set the title, resize, look, correct an event",
	"found a group, join, place, close or open, follow a group, rename a group",
	// A clear on the closed board is moderation. A stamp after the start of the next event belongs to that event.
	"place, close or open, clear, look, undo, look, next event, stamp, look, close or open, place",
	"stamp, place, join, place, next event, undo, place, remove, look, undo a removal",
	"set the open area, place, stamp, next event, place, roll back an area",

	// The closed event has an atlas, with the totals of the rankings.
	"found a group, put a template, paint for a group, join, place, close or open, look, ban or unban, look, remove, look, " +
		"stamp, look, close or open, look, place, close or open, look, next event, look, ban or unban",

	// Reports name the author, and a removal hides all that its player has made.
	"place, join, report, place, remove, look, undo a removal",
	"place, join, place, roll back, report, look, roll back an area, report",
	"place, place, roll back one placement, report, roll back one placement, look, undo, look, undo",
	"found a group, join, add an editor, resign, report a group, look, moderate a group",
	"found a group, join, add an editor, place, ban or unban, resign, take over, follow a group",
	"found a group, join, add an editor, place, resign, take over, rename a group, put a template, remove, look, undo a removal",

	// A removal ends what its people hold. A banned guest gets no name, and a sign-out lasts.
	"found a group, remove the founder, look, join, hand a group over, look, undo a removal",
	"found a group, put a template, back up, join, hand a group over, restore, look, next event, take over",
	"found a group, join, add an editor, put a template, remove the founder, look, take over, look, undo a removal",
	"back up, ban or unban a guest, name a guest, sign a guest out, restore, look, " +
		"ban or unban a guest, ban or unban a guest, name a guest, sign a guest out, next event, move, look, reset",

	// A tile names a listed group while its painter follows it. A removal hides a listing.
	"found a group, put a template, paint for a group, look, list a group, look, join, paint for a group, look, follow a group, " +
		"next event, put a template, look, rename a group, look, moderate a group",
	"found a group, put a template, join, add an editor, place, resign, list a group, look, remove, look, undo a removal",

	// Listings, open areas and corrections outlast all maintenance.
	"back up, restore, found a group, list a group, look, move, set the open area, reset, look, next event, " +
		"correct an event, back up, restore, set the open area",

	// Rollbacks reach stamps and clears. A job writes nothing on a tile that has the right colour already.
	"place, stamp, roll back an area, look, undo, undo, look, place, remove, clear, undo a removal, look, undo",
	"repeat a colour, clear, look, place, join, repeat a colour, look, roll back",

	// A restore weakens no defence, neither at once nor by a plan.
	"private or public, back up with a plan, restore, look, plan, back up, cancel a plan, restore, look, restore",
	"back up, captcha on or off, let newcomers wait, limit sign-ins, pause or go on, protect an area, " +
		"restore, look, join",
	"back up, plan, restore, look, plan and wait, restore into an empty store",
	"back up, block a word, invites only or not, restore, look, next event, crash, look, move, look, reset, look, join",
	"private or public, captcha on or off, copy the disk, private or public, captcha on or off, repair the disk",

	// A restore brings back nothing that was lifted, and never turns a pause into the end.
	"pause or go on, protect an area, switch the projector, invites only or not, back up, " +
		"pause or go on, protect an area, switch the projector, invites only or not, back up, restore twice",
	"back up, captcha on or off, pause or go on, back up, captcha on or off, pause or go on, restore twice",
	"place, close or open, back up before a plan runs, pause or go on, restore, look, pause or go on, " +
		"back up before a plan runs, close or open, pause or go on, restore twice",

	// A protection is in the continuous backup at once, and each restore finds it there.
	"place, erase, lose the server, look, place, remove, lose the server, look, private or public, lose the server",
	"place, ban or unban, lose the server, look, next event, hide an event, lose the server",
	"place, note a copy, ban or unban, erase, private or public, restore --at, look, place, restore --at",

	// What falls due during a rehearsal does not reach the backup.
	"place, report, next event, rehearse, look, found a group, place, close or open, erase, rehearse",

	// A hidden event stays hidden, however it ends. Only an exact restore forgets that.
	"place, back up, next event, hide an event, restore, look, correct an event, look, restore",
	"place, note a copy, next event, hide an event, reset, restore --at",
	"place, back up, ban or unban, erase, private or public, next event, hide an event, restore --exact",

	// Derived files follow the history. Nothing public has a hidden event, or a tile that has never opened.
	"place, copy the disk, place, next event, look, set the disk back, place, place, next event",
	"place, copy the disk, join, place, look, set the disk back, place",
	"place, next event, hide an event, place",
	"place, set the open area, stamp all over, place, next event",

	// A surprise waits off the board, also in a backup, and appears when its area opens.
	"set the open area, stamp all over, look, back up, open the whole board, look, restore, undo, " +
		"open the whole board, look, undo, look, undo",

	// The layout is a setting. It outlasts a smaller board and all maintenance, and ends with a new region size.
	"place, split or merge the regions, move a region, back up, place, split or merge the regions, look, restore, look, " +
		"resize, balance, look, resize, next event, move, look, reset, look, resize the regions",

	// Plans stay possible, and the next event keeps pauses and defences.
	"plan, plan a pause, plan the captcha, next event, look, reset, plan, reset, plan",
	"plan an open area, resize, look, cancel a plan, resize",

	// The newcomers' wait never refuses a retry, and ends with the first tile.
	"back up, turn the wait off and on, look, restore, next event, resize, turn the wait off and on",

	// A card's code ends with its link, and no restore brings it back.
	"make a card, make a card, look, back up, replace a card, revoke a card, make a card, restore, look, reset",

	// A private board with a guest list shuts anonymous guests out, and a restore keeps both switches.
	"ban or unban a guest, ban or unban a guest, private or public, invites only or not, name a guest, look, " +
		"back up, private or public, invites only or not, look, restore",

	// A guest comes back with the room code. A host may publish what a host has made private, also after a restore.
	"ban or unban a guest, private or public, look, enter the room code, look, private or public by a host, " +
		"private or public, private or public by a host, back up, private or public by a host, restore, look, " +
		"next event, private or public by a host",
}

// SeedsForAllScenes returns how many seeds it takes to play each scene once.
func SeedsForAllScenes() int { return len(scenes) }

// withScene inserts the scene of a seed. The first seeds begin with theirs, and later ones play it deeper in the game.
//
// The dice of a scene show 0, so each action picks the newest player, group or job, and the farthest tile.
func withScene(steps []Step, seed int) []Step {
	var scene []Step
	for name := range strings.SplitSeq("join, "+scenes[(seed-1)%len(scenes)]+", look", ", ") {
		i := slices.IndexFunc(actions, func(a action) bool { return a.name == name })
		scene = append(scene, Step{actions[i], []int{0}})
	}
	return slices.Insert(steps, (seed-1)/len(scenes)%len(steps), scene...)
}
