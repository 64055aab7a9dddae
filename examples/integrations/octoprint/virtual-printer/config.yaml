# OctoPrint with its virtual printer, without the setup wizard and without internet access.
server:
  host: 127.0.0.1
  firstRun: false
  onlineCheck: { enabled: false }
  pluginBlacklist: { enabled: false }
serial:
  port: VIRTUAL
  baudrate: 115200
  autoconnect: true
gcodeAnalysis:
  runAt: never
plugins:
  _disabled:
    - achievements
    - announcements
    - backup
    - discovery
    - errortracking
    - health_check
    - pluginmanager
    - softwareupdate
    - tracking
  virtual_printer:
    enabled: true
    simulated_errors: []
