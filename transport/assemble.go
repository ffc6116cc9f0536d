package transport

import (
	"fmt"
	"strings"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/atlas"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/directory"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/histories"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/liveboard"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/past"
	"github.com/placed-board/placed/transport/placing"
	"github.com/placed-board/placed/transport/preview"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/rankings"
	"github.com/placed-board/placed/transport/signin"
	"github.com/placed-board/placed/transport/stream"
	"github.com/placed-board/placed/transport/ws"
)

// assemble builds the server's parts, each from its share of the configuration.
func (s *Server) assemble() error {
	cfg, deps := &s.cfg, &s.deps
	set := &counters.Set{Registry: deps.Metrics}
	s.metrics = newMetrics(set, s.certificateExpiry)
	s.problems = problem.NewWriter(s.log, set)
	s.problems.Home = s.homeOf
	s.clients = limit.NewClients(limitConfig(cfg), deps.Board.Settings, s.problems, s.log, set)

	if err := s.assembleAuth(set); err != nil {
		return fmt.Errorf("transport: %w", err)
	}
	s.sessions = ws.New(sessionConfig(cfg), ws.Deps{
		Sessions: deps.Sessions, Groups: groupMessages{deps.Groups, deps.Board.Settings}, Clients: s.clients, Metrics: set,
		Loaded: deps.Board.Loaded, Draining: s.draining.Load, RefusesPlacements: s.refusesPlacements,
	})
	s.streams = stream.New(stream.Config{StreamsMax: cfg.EventStreamsMax, StreamsPerAddress: cfg.EventStreamsPerAddress}, stream.Deps{
		Journal: deps.Events, Epoch: deps.Board.Epoch, Names: deps.Names, Clients: s.clients, Metrics: set,
	})
	s.live = live.New(live.Deps{
		Feed: deps.Board, Peers: deps.Board, Epoch: deps.Board.Epoch, Online: deps.Board.Online, Poll: s.pagesPoll,
		GroupsEdited: groupMessages{deps.Groups, deps.Board.Settings}.Edited, Clients: s.clients, Metrics: set,
	})
	s.attachments = &attachment.Store{Blobs: deps.Admin}
	s.adminAPI = admin.New(admin.Deps{
		Operations: deps.Admin, Board: deps.Board, ClusterInfo: deps.ClusterInfo, Maintenance: deps.Maintenance, Exporter: deps.Exporter,
		Registry: deps.Names, Auth: s.auth, Clients: s.clients, Problems: s.problems, Log: s.log,
		Status: s.status, Drain: deps.Drain, PublicURL: s.publicURL, GuestURL: s.guestURL, DeskTimeout: cfg.QueryTimeout, WriteTimeout: responseTimeout,
		GuestAddresses: s.guestAddresses, Moderation: deps.Moderation, Groups: deps.Groups, Events: deps.Archive,
		Attachments: s.attachments, ParsePalette: deps.ParsePalette, AddDelays: deps.AddDelays, Memory: cfg.Memory,
	})
	s.groupsAPI = groups.New(groups.Deps{
		Groups: deps.Groups, Names: deps.Names, Clients: s.clients,
		Settings: deps.Board.Settings, UserStatus: deps.Placer.UserStatus, WriteNegotiated: respond.Negotiated, Timeout: cfg.QueryTimeout,
	})
	s.assembleReading(set)
	if err := s.assemblePages(); err != nil {
		return err
	}
	if err := s.openLegacy(); err != nil {
		return err
	}
	s.assemblePlaying()
	if err := set.Err(); err != nil {
		return fmt.Errorf("transport: register metrics: %w", err)
	}
	return nil
}

func (s *Server) assembleAuth(set *counters.Set) (err error) {
	deps := auth.Deps{
		Users: s.deps.Admin, History: s.deps.History, Status: s.deps.Placer, Board: s.deps.Board, PublicURL: s.publicURL,
		Registry: s.deps.Names, Networks: s.deps.Networks, Captchas: s.deps.Captchas, Clients: s.clients, Log: s.log, Metrics: set,
	}
	if s.cfg.Auth == auth.JWT {
		deps.Tokens, err = jwt.NewJWT(s.cfg.JWT, s.onReload(reloadKeys))
	}
	if s.cfg.Auth == auth.Accounts {
		deps.Providers, err = s.cfg.Accounts.Watch(s.onReload(reloadAccounts), s.log)
	}
	s.auth = auth.New(authConfig(&s.cfg), deps)
	return err
}

func limitConfig(cfg *Config) limit.Config {
	return limit.Config{
		TrustedProxies:        cfg.TrustedProxies,
		Unlimited:             cfg.Unlimited,
		ConnectionsPerAddress: cfg.ConnectionsPerAddress,
		RequestsPerSecond:     cfg.RequestsPerSecond,
		SignInsPerHour:        cfg.SignInsPerHour,
		SessionsMax:           cfg.SessionsMax,
		DirectWatchersMax:     cfg.DirectWatchersMax,
	}
}

func authConfig(cfg *Config) auth.Config {
	return auth.Config{
		Mode:           cfg.Auth,
		SessionKey:     cfg.SessionKey,
		AuthHeader:     cfg.AuthHeader,
		JWTCookie:      cfg.JWTCookie,
		SecureCookies:  cfg.SecureCookies || strings.HasPrefix(strings.ToLower(cfg.PublicURL), "https://"),
		BasePath:       cfg.BasePath,
		PublicURL:      cfg.PublicURL,
		AllowedOrigins: cfg.AllowedOrigins,
		EmbedOrigins:   cfg.EmbedOrigins,
		QueryTimeout:   cfg.QueryTimeout,
		Captcha:        cfg.Captcha,
	}
}

func sessionConfig(cfg *Config) ws.Config {
	return ws.Config{
		SessionsMax:       cfg.SessionsMax,
		MessagesPerSecond: cfg.MessagesPerSecond,
		SendBufferBytes:   cfg.SendBufferBytes,
		PingAfter:         cfg.PingAfter,
		DeadAfter:         cfg.DeadAfter,
		Linger:            cfg.Linger,
		DrainMove:         cfg.DrainMove,
	}
}

// assembleReading builds the handlers that read the board, its past and its players.
func (s *Server) assembleReading(set *counters.Set) {
	cfg, deps := &s.cfg, &s.deps
	s.directory = directory.New(directory.Deps{
		Groups:   deps.Groups,
		Board:    deps.Board,
		Clients:  s.clients,
		Settings: deps.Board.Settings,
		Memory:   cfg.Memory,
		Timeout:  cfg.QueryTimeout,
	})
	s.liveboard = liveboard.New(liveboard.Deps{
		Feed:        deps.Board,
		Chunks:      deps.Board,
		Tiles:       deps.Board,
		Names:       deps.Names,
		Clients:     s.clients,
		Metrics:     set,
		Settings:    deps.Board.Settings,
		GroupOfTile: s.directory.GroupOfTile,
		Memory:      cfg.Memory,
		RenderEvery: cfg.RenderEvery,
		Timeout:     cfg.QueryTimeout,
	})
	s.past = past.New(past.Deps{
		Source:   deps.Past,
		Events:   deps.Archive,
		Clients:  s.clients,
		Epoch:    deps.Board.Epoch,
		Settings: deps.Board.Settings,
		Memory:   cfg.Memory,
		Timeout:  cfg.QueryTimeout,
	})
	s.histories = histories.New(histories.Deps{
		Source:   deps.History,
		Names:    deps.Names,
		Clients:  s.clients,
		Epoch:    deps.Board.Epoch,
		Settings: deps.Board.Settings,
		Timeout:  cfg.QueryTimeout,
	})
	s.rankings = rankings.New(rankings.Deps{
		Source:   deps.Rankings,
		Names:    deps.Names,
		Clients:  s.clients,
		Settings: deps.Board.Settings,
		Timeout:  cfg.QueryTimeout,
	})
}

// assemblePages builds the handlers of what people open in a browser.
func (s *Server) assemblePages() (err error) {
	cfg, deps := &s.cfg, &s.deps
	s.preview = preview.New(preview.Deps{
		Board:    deps.Board,
		Groups:   deps.Groups,
		Clients:  s.clients,
		Settings: deps.Board.Settings,
		Artwork:  s.directory.Artwork,
		PageURL:  s.pageURL,
		Timeout:  cfg.QueryTimeout,
	})
	s.page, err = page.New(page.Deps{
		Web:           cfg.Web,
		Auth:          s.auth,
		Attachments:   s.attachments,
		FileRequests:  s.metrics.requests.WithLabelValues(routeFile),
		Settings:      deps.Board.Settings,
		MaySeeBoard:   s.maySeeBoard,
		Poll:          s.pagesPoll,
		PreviewTags:   s.preview.Tags,
		BasePath:      cfg.BasePath,
		EmbedOrigins:  cfg.EmbedOrigins,
		CaptchaOrigin: cfg.Captcha.Origin,
		JWTCookie:     cfg.JWTCookie,
		Timeout:       cfg.QueryTimeout,
	})
	if err != nil {
		return fmt.Errorf("transport: page: %w", err)
	}
	s.atlas = atlas.New(atlas.Deps{
		Source:       deps.Archive,
		Problems:     s.problems,
		Policy:       s.page.Policy(),
		Memory:       cfg.Memory,
		Timeout:      cfg.QueryTimeout,
		WriteTimeout: responseTimeout,
	})
	return nil
}

// assemblePlaying builds the handlers for signing in and placing.
func (s *Server) assemblePlaying() {
	cfg, deps := &s.cfg, &s.deps
	s.signin = signin.New(signin.Deps{
		Auth:       s.auth,
		Problems:   s.problems,
		Settings:   deps.Board.Settings,
		UserStatus: deps.Placer.UserStatus,
		Legacy:     s.legacy,
		FailLegacy: s.failLegacy,
		SignInURL:  cfg.SignInURL,
		Timeout:    cfg.QueryTimeout,
	})
	s.placing = placing.New(placing.Deps{
		Placer:            deps.Placer,
		Sessions:          s.sessions,
		Auth:              s.auth,
		RefusesPlacements: s.refusesPlacements,
		Origins:           cfg.AllowedOrigins,
		AuthRecheck:       cfg.AuthRecheck,
		Timeout:           cfg.PlaceTimeout,
	})
}
