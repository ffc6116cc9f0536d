package model

import "github.com/placed-board/placed/board"

// action is something that a player, the staff or fate does. Its function makes random choices, tells the story,
// sends the request, and adds to the model. It does nothing if it has nothing to choose from.
type action struct {
	name   string
	weight int // how often it happens, compared with the others
	run    func(*game)
}

var actions = []action{
	{"look", 8, (*game).look},
	{"join", 1, (*game).join},
	{"place", 30, (*game).place},
	{"repeat a colour", 2, (*game).repeatColour},
	{"report", 6, (*game).reportTile},

	{"resize", 4, changing(otherSize)},
	{"resize the regions", 1, (*game).resizeRegions},
	{"split or merge the regions", 1, (*game).splitOrMerge},
	{"move a region", 1, (*game).moveRegion},
	{"balance", 1, (*game).balance},
	{"set the open area", 3, changing(someOpenArea)},
	{"open the whole board", 1, changing(noOpenArea)},
	{"set the title", 2, changing(newTitle)},
	{"close or open", 2, changing(closedOrOpen)},
	{"next event", 3, (*game).nextEvent},
	{"correct an event", 2, (*game).correctEvent},
	{"hide an event", 1, (*game).hideEvent},
	{"stamp", 2, (*game).stamp},
	{"stamp all over", 1, (*game).stampAllOver},
	{"clear", 1, (*game).clear},

	{"private or public", 2, changing(privateOrPublic)},
	{"private or public by a host", 1, (*game).switchAsHost},
	{"captcha on or off", 2, changing(captchaOnOrOff)},
	{"invites only or not", 1, changing(invitesOnlyOrNot)},
	{"block a word", 1, changing(otherBlockedWord)},
	{"pause or go on", 1, changing(pausedOrOpen)},
	{"protect an area", 1, changing(otherProtectedArea)},
	{"let newcomers wait", 1, changing(otherWait)},
	{"turn the wait off and on", 1, (*game).turnWaitOffAndOn},
	{"limit sign-ins", 1, changing(otherLimit)},
	{"limit players per address", 1, changing(otherPlayers)},
	{"switch the projector", 1, changing(otherProjector)},
	{"plan", 4, (*game).planAhead},
	{"plan an open area", 1, (*game).planOpenArea},
	{"plan a pause", 1, (*game).planPause},
	{"plan the captcha", 1, (*game).planCaptcha},
	{"cancel a plan", 2, (*game).cancelSomePlan},
	{"plan and wait", 1, (*game).planAndWait},

	{"roll back", 3, (*game).rollBackPlayer},
	{"roll back an area", 2, (*game).rollBackArea},
	{"roll back one placement", 1, (*game).rollBackPlacement},
	{"undo", 4, (*game).undo},
	{"ban or unban", 3, (*game).banOrUnban},
	{"remove", 4, (*game).remove},
	{"remove the founder", 1, (*game).removeFounder},
	{"undo a removal", 3, (*game).undoRemoval},
	{"dismiss a report", 1, (*game).dismissReport},
	{"rename", 2, (*game).rename},
	{"erase", 1, (*game).erase},
	{"ban or unban a guest", 1, (*game).banOrUnbanGuest},
	{"enter the room code", 1, (*game).enterRoomCode},
	{"name a guest", 1, (*game).nameGuest},
	{"sign a guest out", 1, (*game).signOutGuest},
	{"make a card", 1, (*game).makeCard},
	{"replace a card", 1, (*game).replaceCard},
	{"revoke a card", 1, (*game).revokeCard},
	{"erase a card's owner", 1, (*game).eraseCardOwner},

	{"found a group", 4, (*game).foundGroup},
	{"follow a group", 4, (*game).followGroup},
	{"rename a group", 2, byEditor(renames)},
	{"list a group", 4, byEditor(lists)},
	{"paint for a group", 3, (*game).paintForGroup},
	{"add an editor", 3, byEditor(appoints)},
	{"resign", 2, byEditor(resigns)},
	{"take over", 2, byEditor(takesOver)},
	{"put a template", 2, byEditor(draws)},
	{"delete a template", 1, byEditor(deletes)},
	{"dissolve a group", 1, byEditor(dissolves)},
	{"report a group", 3, (*game).reportGroup},
	{"moderate a group", 3, (*game).moderateGroup},
	{"hand a group over", 2, (*game).handOverGroup},

	{"back up", 3, (*game).backUp},
	{"restore", 3, (*game).restore},
	{"back up with a plan", 1, (*game).backUpWithPlan},
	{"back up before a plan runs", 1, (*game).backUpBeforePlanRuns},
	{"restore twice", 2, (*game).restoreTwice},
	{"restore --exact", 1, (*game).restoreExactly},
	{"restore into an empty store", 1, (*game).restoreIntoEmptyStore},
	{"note a copy", 2, (*game).noteCopy},
	{"restore --at", 2, (*game).restoreCopy},
	{"lose the server", 1, (*game).loseServer},
	{"rehearse", 1, (*game).rehearse},
	{"copy the disk", 1, (*game).copyDisk},
	{"set the disk back", 2, (*game).setDiskBack},
	{"repair the disk", 1, (*game).repairDisk},
	{"move", 1, (*game).move},
	{"reset", 1, (*game).reset},
	{"crash", 3, (*game).crash},
}

// colours is how many colours of the palette are used. Few, so that they repeat.
const colours = 4

// colour returns a random colour. In a scene, it is never blank, and differs from the previous action's.
func (g *game) colour() board.Colour {
	return board.Colour((1 + g.number(g.now)%(colours-1) + g.roll(colours)) % colours)
}
