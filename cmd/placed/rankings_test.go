package main

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

// Players on an edge see the rankings that its owner counts, with their current names, and without banned and rolled-back work.
func TestRankingsThroughAnEdge(t *testing.T) {
	remote := testport.Command.Free(t)
	owner := startServe(t, "--store", "mem", "--cooldown", "0s", "--cluster-host", "127.0.0.1", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, "--edge-of", remote, "--join-secret-file", tempFile(t, "join-secret", owner.joinCommand()))
	defer edge.stop() // before its owner, or it waits to say that it leaves
	paint := func(name string, xs ...int) *client.API {
		api := edge.login(name)
		for _, x := range xs {
			place(t, api, client.PostRequest{X: x, Y: 7, Colour: len(name)})
		}
		return api
	}
	ann := paint("ann", 1, 1, 1, 2, 3)
	paint("bert", 3)
	owner.mustCtl("people", "rename", "bert", "Robert")
	founder := visitor{t: t, url: edge.board, token: ann.Token()}
	eventually(t, "ann to found a group", func() bool { return founder.send("POST", "/api/v1/groups", `{"name":"Reds"}`).status < 300 })
	paint("troll", 2)
	paint("spammer", 9)
	owner.mustCtl("ban", "spammer")
	owner.mustCtl("rollback", "--user", "troll", "--since", "1h", "--yes", "--wait")

	var own board.OwnRanks
	eventually(t, "ann to have her group, and her second tile back", func() bool {
		own, _ = ann.OwnRanks(t.Context(), true)
		return slices.Equal(own.Tiles, [][2]int{{1, 7}, {2, 7}}) && own.Group != nil
	})
	if want := (board.Scores{Standing: board.Score{Tiles: 2, Rank: 1}, Placed: board.Score{Tiles: 5, Rank: 1}}); own.Event != want || own.Hour != want || own.Group.Event != want {
		t.Errorf("got %+v, want %+v", own, want)
	}
	want := []board.RankedPlayer{
		{User: "ann", Score: own.Event.Standing, Placed: 5},
		{User: "Robert", Score: board.Score{Tiles: 1, Rank: 2}, Placed: 1},
	}
	eventually(t, "the top list to have ann and Robert", func() bool {
		top, _ := ann.Rankings(t.Context())
		return slices.Equal(top.Event.Standing.Players, want) && top.Event.Placements == 6 && top.Event.Placed.Groups[0].Name == "Reds"
	})

	// After the closing, her group keeps its name and her tiles.
	owner.mustCtl("settings", "set", "--frozen", "--yes")
	renames := 0
	eventually(t, "the edge to refuse a new name", func() bool {
		renames++
		return founder.send("PUT", "/api/v1/groups/"+string(own.Group.ID)+"/name", fmt.Sprintf(`{"name":"Reds %d"}`, renames)).status == http.StatusConflict
	})
	if err := ann.Follow(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
	knownMs := time.Now().Add(time.Second).UnixMilli() // the owner has heard of it by then
	eventually(t, "a later count", func() bool {
		own, _ = ann.OwnRanks(t.Context(), false)
		return own.AtMs > knownMs
	})
	if own.Group == nil || own.Group.Event.Placed.Tiles != 5 {
		t.Errorf("after she has left it, her group has %+v", own.Group)
	}

	owner.mustCtl("settings", "set", "--rankings-off")
	eventually(t, "rankings to be off", func() bool { return getStatus(edge.board+"/api/v1/rankings") == http.StatusNotFound })
}
