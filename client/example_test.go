package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// A listener that receives every placement and keeps no board.
func ExampleDial_listener() {
	ctx := context.Background()
	seen := make(chan string, 100) // a hook must return at once
	s, err := client.Dial(ctx, "http://localhost:8080", client.Options{Whole: true, Hooks: client.Hooks{
		OnSection: func(_ client.FrameInfo, s *wire.Section) {
			for _, t := range s.Tiles {
				seen <- fmt.Sprintf("%s has colour %d", s.Chunk.Point(int(t.Index)), t.Colour)
			}
		},
	}})
	if err != nil {
		log.Fatal(err)
	}
	defer s.Close()
	if err := s.Live(ctx); err != nil {
		log.Fatal(err)
	}

	other, err := client.Dial(ctx, "http://localhost:8080", client.Options{Anonymous: true})
	if err != nil {
		log.Fatal(err)
	}
	defer other.Close()
	if _, err := other.Place(ctx, board.Point{X: 52, Y: 1}, 7); err != nil {
		log.Fatal(err)
	}
	fmt.Println(<-seen)
	// It prints:
	// (52,1) has colour 7
}

// The whole board by HTTP.
func ExampleAPI_Board() {
	api := client.API{URL: "http://localhost:8080"}
	b, err := api.Board(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	coloured := 0
	for _, c := range b.Chunks { // chunks without placements are omitted
		var tiles board.Tiles
		if err := tiles.SetImage(c.Image, b.ColourWidth); err != nil {
			log.Fatal(err)
		}
		for _, colour := range tiles {
			if colour != 0 {
				coloured++
			}
		}
	}
	fmt.Printf("%d of %dx%d tiles are coloured\n", coloured, b.Width, b.Height)
	// It prints:
	// 0 of 1000x1000 tiles are coloured
}

// A change names the version that it is based on, so it cannot silently overwrite somebody else's.
func ExampleAdmin_ChangeSettings() {
	ctx := context.Background()

	token, err := os.ReadFile("placed-data/admin-token") // placed makes it at its first start
	if err != nil {
		log.Fatal(err)
	}
	admin := client.Admin{URL: "http://localhost:8081", Token: strings.TrimSpace(string(token)), By: "ada"}
	now, err := admin.Settings(ctx)
	if err != nil {
		log.Fatal(err)
	}
	cooldownMs := int64(60_000)
	patch := client.SettingsPatch{CooldownMs: &cooldownMs}
	next, err := admin.ChangeSettings(ctx, now.Version, patch, "a quiet night")
	fmt.Println(next.Version, next.CooldownMs, next.By, err)
	_, err = admin.ChangeSettings(ctx, now.Version, patch, "again")
	fmt.Println(errors.Is(err, board.ErrConflict))
	// It prints:
	// 2 60000 ada <nil>
	// true
}
