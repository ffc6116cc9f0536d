package transport

import (
	"net/http"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/about"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/admin/mappage"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/atlas"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/directory"
	"github.com/placed-board/placed/transport/fullboard"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/pastboard"
	"github.com/placed-board/placed/transport/placementlog"
	"github.com/placed-board/placed/transport/placing"
	"github.com/placed-board/placed/transport/preview"
	"github.com/placed-board/placed/transport/rankings"
	"github.com/placed-board/placed/transport/signin"
)

// assembleReading builds the handlers that read the board, its past and its players.
func (s *Server) assembleReading(set *counters.Set) {
	cfg, deps := &s.cfg, &s.deps
	s.directory = directory.New(directory.Deps{
		Groups:   deps.Groups,
		Board:    deps.Board,
		Meter:    s.meter,
		Settings: deps.Board.Settings,
		Memory:   cfg.Memory,
		Timeout:  cfg.QueryTimeout,
	})
	s.fullboard = fullboard.New(fullboard.Deps{
		Feed:        deps.Board,
		Chunks:      deps.Board,
		Tiles:       deps.Board,
		Names:       deps.Names.Directory,
		Clients:     s.clients,
		Meter:       s.meter,
		Metrics:     set,
		Settings:    deps.Board.Settings,
		GroupOfTile: s.directory.GroupOfTile,
		Memory:      cfg.Memory,
		RenderEvery: cfg.RenderEvery,
		Timeout:     cfg.QueryTimeout,
	})
	s.past = pastboard.New(pastboard.Deps{
		Source:   deps.Past,
		Events:   deps.Archive,
		Meter:    s.meter,
		Epoch:    deps.Board.Epoch,
		Settings: deps.Board.Settings,
		Log:      s.log,
		Memory:   cfg.Memory,
		Timeout:  cfg.QueryTimeout,
	})
	s.histories = placementlog.New(placementlog.Deps{
		Source:   deps.History,
		Names:    deps.Names.Directory,
		Epoch:    deps.Board.Epoch,
		Settings: deps.Board.Settings,
		Timeout:  cfg.QueryTimeout,
	})
	s.rankings = rankings.New(rankings.Deps{
		Source:   deps.Rankings,
		Names:    deps.Names.Directory,
		Groups:   deps.Groups,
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
		Meter:    s.meter,
		Settings: deps.Board.Settings,
		Artwork:  s.directory.Artwork,
		PageURL:  s.urls.ForSender,
		Timeout:  cfg.QueryTimeout,
	})
	s.page, err = page.New(page.Deps{
		Web:           cfg.Web,
		Anonymous:     s.auth.Anonymous,
		Cookies:       s.auth.Cookies,
		Captcha:       s.auth.Captcha,
		Attachments:   &attachment.Store{Blobs: deps.Admin},
		Meter:         s.meter,
		FileRequests:  s.metrics.fileRequests,
		Settings:      deps.Board.Settings,
		MaySeeBoard:   s.access.maySeeBoard,
		Poll:          s.pagesPoll,
		PreviewTags:   s.preview.Tags,
		BasePath:      cfg.BasePath,
		EmbedOrigins:  cfg.EmbedOrigins,
		CaptchaOrigin: cfg.Captcha.Origin,
		SignInInFront: cfg.Auth == auth.Proxy || cfg.JWTCookie != "",
		Timeout:       cfg.QueryTimeout,
	})
	if err != nil {
		return err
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

// assembleAPI2017 builds the 2017 API, if the server has it.
func (s *Server) assembleAPI2017() (err error) {
	cfg, deps := &s.cfg, &s.deps
	s.clients2017 = &clients2017{authMode: cfg.Auth, problems: s.problems}
	if deps.API2017 == nil {
		return nil
	}
	s.clients2017.api, err = deps.API2017(&Host2017{
		auth:       s.auth,
		access:     s.access,
		adminToken: s.adminToken,
		names:      deps.Names.Directory,
		sessions:   s.sessions,
		page:       s.page,
		urls:       s.urls,
		origins:    cfg.AllowedOrigins,
		health:     s.health,
		writeError: s.clients2017.writeError,
	})
	return err
}

// assemblePlaying builds the handlers that a player needs to take part: config, sign-in, placing and groups.
func (s *Server) assemblePlaying() {
	cfg, deps := &s.cfg, &s.deps
	s.signin = signin.New(signin.Deps{
		Auth:         s.auth,
		Problems:     s.problems,
		Settings:     deps.Board.Settings,
		PlayerStatus: deps.Placer.PlayerStatus,
		API2017:      s.clients2017.api,
		Fail2017:     s.clients2017.writeError,
		Addresses:    s.urls.ForProjector,
		SignInURL:    cfg.SignInURL,
		Timeout:      cfg.QueryTimeout,
	})
	s.placing = placing.New(placing.Deps{
		Placer:            deps.Placer,
		Sessions:          s.sessions,
		Auth:              s.auth,
		RefusesPlacements: s.health.refusesPlacements,
		AllowedOrigins:    cfg.AllowedOrigins,
		AuthRecheck:       cfg.AuthRecheck,
		Timeout:           cfg.PlaceTimeout,
	})
	s.groupsAPI = groups.New(groups.Deps{
		Blocklist:  s.blocklist,
		Groups:     deps.Groups,
		Names:      deps.Names,
		Clients:    s.clients,
		Settings:   deps.Board.Settings,
		UserStatus: deps.Placer.UserStatus,
		Timeout:    cfg.QueryTimeout,
	})
	s.about = about.New(about.Deps{
		Board:             deps.Board,
		SignInOptions:     s.signin.Options,
		Watchers:          s.live.Watchers,
		ReportOpen:        deps.Names.Reports.AnyOpen,
		Poll:              s.pagesPoll,
		PublicURL:         s.urls.Public,
		CacheControl:      s.page.CacheUnhashed,
		Version:           cfg.Version,
		BasePath:          cfg.BasePath,
		MessagesPerSecond: cfg.MessagesPerSecond,
		PingAfter:         cfg.PingAfter,
		DeadAfter:         cfg.DeadAfter,
	})
}

// assembleAdmin builds the API of operators, hosts and moderators.
func (s *Server) assembleAdmin() {
	cfg, deps := &s.cfg, &s.deps
	s.adminAPI = admin.New(admin.Deps{
		Operations:         deps.Admin,
		CheckStore:         deps.CheckStore,
		Board:              deps.Board,
		ClusterInfo:        completeClusterInfo{deps.ClusterInfo, s},
		Steering:           s.newSteering(),
		Maintenance:        deps.Maintenance,
		Exporter:           deps.Exporter,
		Registry:           deps.Names,
		Auth:               s.auth,
		Problems:           s.problems,
		Log:                s.log,
		CatchUp:            s.catchUp.atDesk,
		Status:             s.status,
		Drain:              deps.Drain,
		Upgrade:            deps.Upgrade,
		PublicURL:          s.urls.Public,
		GuestURL:           s.urls.ForGuests,
		DeskTimeout:        cfg.QueryTimeout,
		WriteTimeout:       responseTimeout,
		GuestAddresses:     s.urls.GuestAddresses,
		PlayersPerAddress:  s.auth.Budgets.Players,
		Moderation:         deps.Moderation,
		Groups:             deps.Groups,
		Events:             deps.Archive,
		Attachments:        &attachment.Store{Blobs: deps.Admin},
		ParsePalette:       deps.ParsePalette,
		Blocklist:          s.blocklist,
		AddDelays:          deps.AddDelays,
		ConnectedElsewhere: deps.ConnectedElsewhere,
		Memory:             cfg.Memory,
	})
}

// newSteering returns what the operators' API and the operators' page change the cluster with.
func (s *Server) newSteering() *operate.Steering {
	return &operate.Steering{
		Info:         completeClusterInfo{s.deps.ClusterInfo, s},
		Settings:     s.deps.Board.Settings,
		Versions:     s.deps.Admin,
		ShedSessions: s.deps.ShedSessions,
	}
}

// assembleMapPage builds the operators' page.
func (s *Server) assembleMapPage() {
	cfg, deps := &s.cfg, &s.deps
	s.mapPage = &mappage.API{
		Web:         cfg.Web,
		Steering:    s.newSteering(),
		Upgrade:     deps.Upgrade,
		Timeout:     cfg.QueryTimeout,
		Log:         s.log,
		AddDelays:   deps.AddDelays,
		Traffic:     deps.Traffic,
		DrainMember: deps.DrainMember,
		Picture: func(w http.ResponseWriter, r *http.Request) error {
			return s.fullboard.GetSmallPicture(&privateWriter{ResponseWriter: w}, r) // the board may be private
		},
	}
}
