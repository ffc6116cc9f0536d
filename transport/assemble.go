package transport

import (
	"fmt"
	"strings"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/cputime"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/blocklist"
	"github.com/placed-board/placed/transport/eventstream"
	"github.com/placed-board/placed/transport/internal/certificate"
	"github.com/placed-board/placed/transport/internal/pageurl"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/ws"
)

// assemble builds the server's parts, each from its share of the configuration. A step uses those before it.
func (s *Server) assemble() error {
	set := &counters.Set{Registry: s.deps.Metrics}
	if err := s.assembleListening(set); err != nil {
		return err
	}
	if err := s.assembleAuth(set); err != nil {
		return fmt.Errorf("transport: %w", err)
	}
	s.assembleFeeds(set)
	s.assembleReading(set)
	if err := s.assemblePages(); err != nil {
		return fmt.Errorf("transport: page: %w", err)
	}
	if err := s.assembleAPI2017(); err != nil {
		return fmt.Errorf("transport: 2017 API: %w", err)
	}
	s.assemblePlaying()
	s.assembleAdmin()
	s.assembleMapPage()
	set.Add(statusMetrics{s})
	if err := set.Err(); err != nil {
		return fmt.Errorf("transport: register metrics: %w", err)
	}
	return nil
}

// assembleListening builds what the server needs to accept connections and to refuse requests.
func (s *Server) assembleListening(set *counters.Set) (err error) {
	cfg, deps := &s.cfg, &s.deps
	s.metrics = newMetrics(set)
	s.health = &health{
		readiness: deps.Board.Readiness, othersServe: deps.ClusterInfo.OthersServe, duties: deps.Board.Duties,
		proxies: cfg.TrustedProxies,
	}
	s.problems = problem.NewWriter(s.log, set)
	s.problems.Home = s.homeLink
	s.problems.CheckStore = deps.CheckStore
	s.clients = limit.NewClients(limitConfig(cfg), deps.Board.Settings, s.problems, s.log, set)

	s.listeners = &listeners{cfg: cfg, log: s.log, listen: ListenTCP}
	if deps.Listen != nil {
		s.listeners.listen = deps.Listen
	}
	onReload := s.metrics.onReload(reloadCertificate, s.log)
	s.certificate, err = certificate.Open(deps.Certificates, cfg.CertFile, cfg.KeyFile, onReload)
	if err != nil {
		return err
	}
	set.Add(certificateGauge(s.certificate.ExpirySeconds))
	s.urls = &pageurl.Builder{
		Configured: cfg.PublicURL,
		BasePath:   cfg.BasePath,
		TLS:        s.certificate.Enabled(),
		ListenAddr: s.Addr,
		Clients:    s.clients,
	}
	s.crossOrigin, err = newCrossOriginProtection(cfg.AllowedOrigins)
	return err
}

// assembleAuth builds what finds out who a request comes from, and decides whether it may pass.
func (s *Server) assembleAuth(set *counters.Set) (err error) {
	cfg, deps := &s.cfg, &s.deps
	s.blocklist = blocklist.NewFilter(&attachment.Store{Blobs: deps.Admin}, deps.Board.Settings)
	authDeps := auth.Deps{
		Users:     deps.Admin,
		History:   deps.History,
		Status:    deps.Placer,
		Board:     deps.Board,
		PublicURL: s.urls.Public,
		Registry:  deps.Names,
		Networks:  deps.Networks,
		Blocklist: s.blocklist,
		Captchas:  deps.Captchas,
		Clients:   s.clients,
		Log:       s.log,
		Metrics:   set,
	}
	switch cfg.Auth {
	case auth.JWT:
		authDeps.Tokens, err = jwt.NewJWT(cfg.JWT, s.metrics.onReload(reloadKeys, s.log))
	case auth.Accounts:
		authDeps.Providers, err = cfg.Accounts.Watch(s.metrics.onReload(reloadAccounts, s.log), s.log)
	}
	if err != nil {
		return err
	}
	s.auth = auth.New(authConfig(cfg), authDeps)
	s.access = &access{
		identifier:  s.auth.Identifier,
		issuer:      s.auth.Issuer,
		authMode:    cfg.Auth,
		authRecheck: cfg.AuthRecheck,
	}
	s.admission = &admission{clients: s.clients, identifier: s.auth.Identifier, memory: cfg.Memory}
	processorTime := deps.ProcessorTime
	if processorTime == nil {
		processorTime = cputime.Used
	}
	s.meter = limit.NewMeter(s.clients, processorTime, s.auth.Identifier.SeemsStaff)
	s.catchUp = newCatchUp(deps.CatchUp, s.auth.Identifier)
	s.adminToken = newAdminToken(cfg, s.clients, s.metrics, s.log)
	return nil
}

// assembleFeeds builds the three ways to follow the board: websocket sessions, the live feed and the event stream.
func (s *Server) assembleFeeds(set *counters.Set) {
	cfg, deps := &s.cfg, &s.deps
	groupChanges := groupMessages{groups: deps.Groups, settings: deps.Board.Settings}
	s.sessions = ws.New(sessionConfig(cfg), ws.Deps{
		Sessions:          deps.Sessions,
		Groups:            groupChanges,
		Clients:           s.clients,
		Metrics:           set,
		Loaded:            deps.Board.Loaded,
		Draining:          s.health.draining.Load,
		RefusesPlacements: s.health.refusesPlacements,
	})
	deps.Board.SetAccessCheck(s.checkViewers)
	deps.Board.SetDemand(s.demand)
	s.live = polling.New(polling.Deps{
		Feed:         deps.Board,
		Peers:        deps.Board,
		Epoch:        deps.Board.Epoch,
		Online:       deps.Board.Online,
		Poll:         s.pagesPoll,
		Outage:       deps.Board.Outage,
		GroupsEdited: groupChanges.Edited,
		Clients:      s.clients,
		Metrics:      set,
	})
	streamLimits := eventstream.Config{StreamsMax: cfg.EventStreamsMax, StreamsPerAddress: cfg.EventStreamsPerAddress}
	s.streams = eventstream.New(streamLimits, eventstream.Deps{
		Journal: deps.Events,
		Epoch:   deps.Board.Epoch,
		Names:   deps.Names.Directory,
		Clients: s.clients,
		Meter:   s.meter,
		Metrics: set,
	})
	s.events = &eventStream{streams: s.streams, access: s.access, board: deps.Board}
}

func limitConfig(cfg *Config) limit.Config {
	return limit.Config{
		TrustedProxies:        cfg.TrustedProxies,
		Unlimited:             cfg.Unlimited,
		Party:                 cfg.Party,
		ConnectionsPerAddress: cfg.ConnectionsPerAddress,
		RequestsPerSecond:     cfg.RequestsPerSecond,
		SignInsPerHour:        cfg.SignInsPerHour,
		SessionsMax:           cfg.SessionsMax,
		DirectWatchersMax:     cfg.DirectWatchersMax,
		DownloadBytesMax:      int(cfg.Memory.DownloadBytes()),
	}
}

func authConfig(cfg *Config) auth.Config {
	isHTTPS := strings.HasPrefix(strings.ToLower(cfg.PublicURL), "https://")
	return auth.Config{
		Mode:           cfg.Auth,
		SessionKey:     cfg.SessionKey,
		AuthHeader:     cfg.AuthHeader,
		JWTCookie:      cfg.JWTCookie,
		SecureCookies:  cfg.SecureCookies || isHTTPS,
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
