package transport

// pollAbovePercent is the share of Config.SessionsMax above which new pages poll. The other sessions are left to programs.
const pollAbovePercent = 90

// pagesPoll reports whether pages should follow the live feed instead of opening a websocket.
func (s *Server) pagesPoll() bool {
	return s.deps.Board.Settings().Polling || int64(s.sessions.Count())*100 > int64(s.cfg.SessionsMax)*pollAbovePercent
}
