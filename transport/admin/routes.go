package admin

import (
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/admin/moderate"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/admin/setup"
	"github.com/placed-board/placed/transport/route"
)

// This file builds the handlers of each subject with their dependencies, and collects their routes.

// routeTable is the handlers of one subject, such as bans or invites.
type routeTable interface {
	Routes() []route.Route
}

func routesOf(tables ...routeTable) []route.Route {
	var routes []route.Route
	for _, table := range tables {
		routes = append(routes, table.Routes()...)
	}
	return routes
}

func setupRoutes(deps *Deps, pictures *staff.PictureGate) []route.Route {
	return routesOf(
		&setup.Settings{
			Board:       deps.Board,
			Versions:    deps.Operations,
			Moderation:  deps.Moderation,
			Registry:    deps.Registry,
			Attachments: deps.Attachments,
			Auth:        deps.Auth,
		},
		&setup.Uploads{Attachments: deps.Attachments, Pictures: pictures, ParsePalette: deps.ParsePalette},
		&setup.Events{
			Archive:    deps.Events,
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Names:      deps.Registry.Directory,
		},
	)
}

func moderateRoutes(deps *Deps, users *staff.UserFinder, pictures *staff.PictureGate) []route.Route {
	return routesOf(
		&moderate.Bans{Moderation: deps.Moderation, Registry: deps.Registry, Users: users},
		&moderate.Jobs{
			Runner:     deps.Operations,
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Names:      deps.Registry.Directory,
			Users:      users,
			Log:        deps.Log,
		},
		&moderate.Stamps{
			Planner:    deps.Operations,
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Registry:   deps.Registry,
			Pictures:   pictures,
		},
		&moderate.Removals{
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Extent:     deps.Operations,
			Names:      deps.Registry.Directory,
			Users:      users,
		},
		&moderate.ModeratorUndo{Moderation: deps.Moderation, Board: deps.Board, Registry: deps.Registry, Users: users},
		moderate.NewPainters(deps.Moderation, deps.Registry.Directory),
		&moderate.Reports{
			Moderation: deps.Moderation, Registry: deps.Registry, RegistryErrors: deps.Auth.RegistryErrors,
		},
		&moderate.Timing{Source: deps.Operations, Names: deps.Registry.Directory, Users: users},
		&moderate.Groups{
			Groups:     deps.Groups,
			Moderation: deps.Moderation,
			Names:      deps.Registry.Directory,
			Users:      users,
		},
	)
}

func rosterRoutes(deps *Deps, users *staff.UserFinder) []route.Route {
	return routesOf(
		&roster.People{Registry: deps.Registry, Auth: deps.Auth, Users: users, Log: deps.Log},
		&roster.Invites{Registry: deps.Registry, Auth: deps.Auth, Users: users, Log: deps.Log},
		&roster.GuestList{Registry: deps.Registry},
		&roster.BlockedWords{
			Filter:    deps.Blocklist,
			Directory: deps.Registry.Directory,
			Users:     deps.Operations,
			Groups:    deps.Groups,
		},
		&roster.Roles{Registry: deps.Registry, Auth: deps.Auth, Log: deps.Log},
		&roster.Room{Registry: deps.Registry, Auth: deps.Auth, PublicURL: deps.PublicURL, Log: deps.Log},
	)
}

func operateRoutes(deps *Deps) []route.Route {
	return routesOf(
		&operate.Cluster{
			Info:    deps.ClusterInfo,
			Status:  deps.Status,
			Drain:   deps.Drain,
			Upgrade: deps.Upgrade,
			Log:     deps.Log,
		},
		&operate.Regions{Steering: deps.Steering, Names: deps.Registry.Directory, AddDelays: deps.AddDelays},
		&operate.Exports{
			Exporter:     deps.Exporter,
			WriteTimeout: deps.WriteTimeout,
			Problems:     deps.Problems,
			Log:          deps.Log,
		},
		&operate.Backups{
			Maintenance:  deps.Maintenance,
			Board:        deps.Board,
			WriteTimeout: deps.WriteTimeout,
			Log:          deps.Log,
		},
		&operate.Verification{
			Verifier:     deps.Operations,
			WriteTimeout: deps.WriteTimeout,
			Problems:     deps.Problems,
			Log:          deps.Log,
		},
	)
}

// deskOnlyRoutes returns the routes that the operators' listener does not serve.
func deskOnlyRoutes(deps *Deps) []route.Route {
	return routesOf(
		&deskOverview{
			board:          deps.Board,
			moderation:     deps.Moderation,
			registry:       deps.Registry,
			status:         deps.Status,
			guestURL:       deps.GuestURL,
			guestAddresses: deps.GuestAddresses,
			players:        deps.PlayersPerAddress,
		},
		&moderate.Log{Moderation: deps.Moderation, Names: deps.Registry.Directory},
	)
}

func playerRoutes(deps *Deps) []route.Route {
	return routesOf(
		&moderate.PlayerReports{
			Board:          deps.Board,
			Groups:         deps.Groups,
			Registry:       deps.Registry,
			RegistryErrors: deps.Auth.RegistryErrors,
			Timeout:        deps.DeskTimeout,
		},
	)
}
