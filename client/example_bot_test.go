package client_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// A bot that draws a picture, one tile a turn. It skips tiles that already have the right colour.
func Example_bot() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	// On a board of another machine, also set TokenFile. The bot then keeps its name after a restart.
	s, err := client.Dial(ctx, "http://localhost:8080", client.Options{Name: "heart-bot", Whole: true, Mirror: true})
	if err != nil {
		log.Fatal(err)
	}
	defer s.Close()
	if err := s.Live(ctx); err != nil { // wait until the mirror is up to date
		log.Fatal(err)
	}
	const red = 5
	picture := []string{".X.X.", "XXXXX", "XXXXX", ".XXX.", "..X.."}
	placed := 0
	for y, row := range picture {
		for x, c := range row {
			at := board.Point{X: 100 + x, Y: 100 + y}
			if got, _ := s.Tile(at); c != 'X' || got == red {
				continue
			}
			if err := s.WaitReady(ctx); err != nil { // the cooldown
				log.Fatal(err)
			}
			outcome, err := s.Place(ctx, at, red) // retries after a lost connection
			if err != nil {
				log.Fatal(err)
			}
			if outcome.Verdict == board.VerdictRefused {
				log.Printf("%s: %s", at, outcome.Code.Refusal().Sentence)
				continue
			}
			placed++
		}
	}
	fmt.Println(placed, "tiles")
	// It prints:
	// 16 tiles
}
