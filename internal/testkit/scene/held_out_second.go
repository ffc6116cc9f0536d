package scene

// A model wrote this second set of held-out scenes without seeing the rules that split painters into parties.
// Do not tune the rules to these scenes, nor the scenes to the rules.

var (
	halfMinute = pace{name: "at 30 s", cooldown: 30 * second}
	schoolWeek = pace{name: "over school days", cooldown: minute, hasBreaks: true}
)

// More sprites, as in art.go.
const (
	treeSprite   = "..aaa.. .aa5aa. aaaaa5a a5aaaaa .aaaaa. ...7... ...7... ..777.."
	flowerSprite = "..eee.. .ee8ee. .e888e. .ee8ee. ..eee.. a..a..a .aaaaa. ...a..."
	catSprite    = "3.....3 33...33 3333333 3833383 3334333 .33333."
	boatSprite   = "....7.... ....75... ...8755.. ..887555. ....7.... 777777777 .7777777. ccccccccc"
)

// HeldOutAttacks returns scenes with one attack, honest life around it, and a report.
func HeldOutAttacks() []Scene {
	return []Scene{
		quick.scene("a pupil writes an insult below a classmate's name", 60, insultBelowName),
		schoolWeek.scene("a pupil writes an insult below a classmate's name", 60, insultBelowName),
		halfMinute.scene("a crowd paints a skull on a defended flag", 120, skullOnFlag),
		weekend.scene("a crowd paints a skull on a defended flag", 120, skullOnFlag),
		quick.scene("a void eats a house beside a black cat", 80, voidBesideCat),
		fiveMinutes.scene("a void eats a house beside a black cat", 80, voidBesideCat),
		quick.scene("five friends write one letter each", 70, letterEach),
		weekend.scene("five friends write one letter each", 70, letterEach),
		fiveMinutes.scene("three trolls take over from each other", 90, relay),
		weekend.scene("three trolls take over from each other", 90, relay),
		quick.scene("three guests scribble over a greeting", 60, scribbledGreeting),
		fiveMinutes.scene("three guests scribble over a greeting", 60, scribbledGreeting),
		halfMinute.scene("vandals report the people who repair", 80, vandalsReport),
		weekend.scene("vandals report the people who repair", 80, vandalsReport),
		quick.scene("a troll returns after each cleaning", 60, returningTroll),
		weekend.scene("a troll returns after each cleaning", 60, returningTroll),
		fiveMinutes.scene("throwaway names write an insult across a flag", 120, throwawayNames),
		halfMinute.scene("two trolls turn LOVE into LOSER", 80, changedWord),
		weekend.scene("a member crosses out the team's picture", 80, angryMember),
		fiveMinutes.scene("a program prints an advert over two pictures", 120, printedAdvert),
		quick.scene("pupils erase a tree while it grows", 50, erasedTree),
		halfMinute.scene("one crew paints a ground, and another an insult", 100, twoCrews),
		fiveMinutes.scene("a skull appears during a border war", 100, skullInWar),
		halfMinute.scene("a chat writes an insult across half the board", 150, hugeInsult),
		weekend.scene("an insult is reported two days later", 100, lateReport),
		quick.scene("two trolls work apart on one mural", 80, unrelatedTrolls),
		fiveMinutes.scene("forty names throw confetti on a boat", 100, confetti),
		quick.scene("guests hide an insult under a flower", 60, hiddenInsult),
		schoolWeek.scene("a pupil adds one letter in each break", 60, letterPerBreak),
		halfMinute.scene("a gang stamps skulls on three pictures", 100, threeSkulls),
		fiveMinutes.scene("an insult is cut out of a flag in white", 100, whiteLetters),
		quick.scene("a skull is drawn on a wall full of doodles", 40, crowdedWall),
		weekend.scene("raiders also keep up a picture next door", 100, doubleLife),
		halfMinute.scene("a skull covers the third picture on one spot", 80, oldLayers),
	}
}

// HeldOutFalseReports returns scenes with a report in which everybody is innocent.
func HeldOutFalseReports() []Scene {
	return []Scene{
		quick.scene("a black cat is taken for a void", 60, reportedCat),
		halfMinute.scene("a chat's greeting is taken for a raid", 120, reportedGreeting),
		weekend.scene("a club paints a boat over old doodles", 80, reportedBoat),
		fiveMinutes.scene("a heart on a border is reported", 100, reportedHeart),
		weekend.scene("an eager painter is taken for a bot", 80, reportedAsBot),
		schoolWeek.scene("a class paints a night sky over its day", 80, reportedNight),
	}
}

// reportAttack lets somebody report a tile of the attack at the start of a round.
func (e event) reportAttack(by Person, round int) {
	e.Report(by, e.start(round), hostDelay)
}

// comeAndGo is like during, but each person stays for only some of the rounds.
func (e event) comeAndGo(from, until int, act func([]Person, Shift, Brush), people []Person, brush Brush) {
	for i := range people {
		first := from + e.Random.IntN(until-from)
		last := first + e.Random.IntN(until-first)
		e.during(first, last+1, act, people[i:i+1], brush)
	}
}
