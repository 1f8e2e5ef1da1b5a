package spec

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mc/internal/logs"
)

// TestLogsOfHDDSReleases checks the logs of SCM, Recon and datanodes in testdata/logs/released. The file want says "hit BUG" or
// "no BUG". Leaving out a file or cutting the logs short must not make the answer wrong.
func TestLogsOfHDDSReleases(t *testing.T) {
	// This audit log has no heartbeat at all, so it may be one that leaves them out.
	const unproven = "scm-stranded"
	var dirs []string
	for _, kind := range []string{"scm", "recon", "datanode"} {
		found, _ := filepath.Glob("testdata/logs/released/" + kind + "-*")
		if len(found) == 0 {
			t.Fatalf("testdata/logs/released: no logs of %s", kind)
		}
		dirs = append(dirs, found...)
	}
	for _, dir := range dirs {
		bug, hit := wanted(t, dir)
		want := logs.CannotTell
		if hit && filepath.Base(dir) != unproven {
			want = logs.Hit
		}
		files, _ := filepath.Glob(dir + "/*.gz")
		all := diagnose(t, files...)
		if d, ok := all[bug]; !ok || d.Answer != want {
			t.Errorf("%s: got %s, want %s: %s", dir, d.Answer, want, d.Text)
		}
		for other, d := range all {
			if other != bug && d.Answer == logs.Hit {
				t.Errorf("%s: got a hit by %s: %s", dir, other, d.Text)
			}
		}
		for _, file := range files {
			if d, ok := diagnose(t, file)[bug]; ok && d.Answer != want && d.Answer != logs.CannotTell {
				t.Errorf("only %s: got %s: %s", file, d.Answer, d.Text)
			}
		}
		if !hit {
			set := readLogSet(t, strings.TrimPrefix(dir, "testdata/logs/")+"/*.gz")
			for _, at := range set.times {
				set.until(at).check(t, bug, false)
				set.after(at).check(t, bug, false)
			}
		}
	}
}

// nodeMessages has a line of Ozone 2.2.0 for each word of TestLogsOfNodeHealth. Those that begin with "|" are in the audit log.
var nodeMessages = map[string]string{
	"register":    `| INFO  | SCMAudit | user=u | ip=null | op=REGISTER {"datanodeDetails":"d1(host/192.0.2.1)"} | ret=SUCCESS |`,
	"refused":     `| ERROR | SCMAudit | user=u | ip=null | op=REGISTER {"datanodeDetails":"d1(host/192.0.2.1)"} | ret=FAILURE |`,
	"heartbeat":   `| INFO  | SCMAudit | user=u | ip=null | op=SEND_HEARTBEAT {"datanodeUUID":"d1","command":"[]"} | ret=SUCCESS |`,
	"other":       `| INFO  | SCMAudit | user=u | ip=null | op=SEND_HEARTBEAT {"datanodeUUID":"d2","command":"[]"} | ret=SUCCESS |`,
	"stale":       "Datanode d1(host/192.0.2.1) moved to stale state. Finalizing its pipelines []",
	"dead":        "A dead datanode is detected. d1(host/192.0.2.1)",
	"cleared":     "Clearing command queue of size 0 for DN d1(host/192.0.2.1)",
	"readonly":    "Datanode d1(host/192.0.2.1) moved to HEALTHY READONLY state.",
	"upgraded":    "Updated datanode d1(host/192.0.2.1) IN_SERVICE(no expiry)-DEAD to d1(host/192.0.2.1) IN_SERVICE(no expiry)-HEALTHY",
	"maintenance": "Starting Maintenance for node d1(host/192.0.2.1)",
	"start":       "STARTUP_MSG: Starting StorageContainerManager",
	"new":         "Registered datanode: d1{ip: 192.0.2.1}",
	"idle":        "nothing of interest",
	"monitor":     "Replication Monitor Thread took 1 milliseconds for processing 2 containers.",
	"stored":      "Updated nodes db table for d1(host/192.0.2.1)",
	"stored-2.0":  "Updating nodeDB for host",
	"ask":         "Sending ReregisterCommand() for d1(host/192.0.2.1)",
	"loaded":      "Loaded 1 nodes from node DB.",
}

// TestLogsOfNodeHealth checks histories with the default intervals, whole and with gaps. A number is the time in seconds
// of the lines after it.
func TestLogsOfNodeHealth(t *testing.T) {
	const (
		stale = "0 heartbeat 300 stale "
		dead  = stale + "600 dead cleared "
		recon = "0 loaded 300 stale 600 dead cleared "
	)
	// Whether the bug has happened, and whether the lines prove it.
	const no, unproven, proven = "no", "unproven", "proven"
	for _, row := range []struct{ name, lines, bug string }{
		{"gone", dead + "900 other", no},
		{"returns", dead + "700 register 702 heartbeat 704 readonly 900 monitor 1000 other", no},
		{"returns with a new version", dead + "700 upgraded register 702 heartbeat 900 monitor 1000 other", no},
		{"refused", dead + "700 refused 900 monitor 1000 other", no},
		{"stranded", dead + "700 register 900 monitor 1000 other", proven},
		{"stranded in an idle cluster", dead + "700 register 900 monitor", proven},
		{"stranded for an hour", dead + "700 register 900 monitor 4300 register 4302 heartbeat 4304 readonly", proven},
		{"stranded, and the log of SCM ends", dead + "700 register 1000 other", unproven},
		{"stranded, and the log of SCM has a gap", dead + "1300 register 1500 monitor 1600 other", unproven},
		{"stranded, and heartbeats are not audited", "300 stale 600 dead cleared 700 register 900 monitor", unproven},
		{"logs end at the registration", dead + "610 register 611 other", unproven},
		{"logs begin after the death", "0 monitor 700 register 1000 other", unproven},
		{"SCM restarts, and it registers as new", dead + "650 start 700 new register 900 monitor 1000 stale other", no},
		{"SCM restarts, and it stays", dead + "650 start 700 new register 702 heartbeat 900 monitor 1000 other", no},
		{"dies again later", dead + "700 register 702 heartbeat 704 readonly 900 monitor 1002 stale 1302 dead cleared 1400 other", no},
		{"dies again with short intervals", "0 heartbeat 30 stale 60 dead cleared 70 register 72 heartbeat 74 readonly " +
			"104 stale 134 dead cleared 140 heartbeat 142 readonly", no},
		{"marked DEAD after registering", stale + "599 register 600 dead cleared 601 heartbeat 603 readonly", proven},
		{"marked DEAD long after registering", stale + "450 register 600 dead cleared 601 heartbeat 603 readonly", proven},
		{"registers and is gone", stale + "599 register 600 dead cleared 900 other idle", no},
		{"returns in time", stale + "590 register 592 heartbeat 594 readonly 900 other", no},
		{"slow handler", stale + "600 dead 610 register 612 heartbeat 614 readonly 642 heartbeat 672 heartbeat 700 cleared", proven},
		{"the report may come after the handler", stale + "600 dead 610 register 612 heartbeat 614 readonly cleared", no},
		{"slow handler in maintenance", "0 maintenance " + stale + "600 dead 610 register 672 heartbeat 700 cleared", unproven},
		{"handler still runs", stale + "600 dead 610 register 612 heartbeat", unproven},
		{"old event before HDDS-14834", stale + "610 register 612 heartbeat 614 readonly 672 heartbeat 680 dead cleared", proven},
		{"network fails long after a restart", stale + "400 register 402 heartbeat 404 readonly 5000 heartbeat " +
			"5300 stale 5600 dead cleared 5700 heartbeat 5703 readonly", no},
		{"stranded, and decommissioned soon", dead + "700 register 790 dead cleared 1000 other", proven},
		{"stranded in a crash loop", dead + "700 register 760 register 820 register 880 register 882 heartbeat 884 readonly", proven},
		{"reconnects while the handler runs", stale + "600 dead 620 heartbeat 622 readonly 680 heartbeat 720 cleared", proven},
		{"registers, is gone, and reconnects later", stale + "599 register 600 dead cleared 900 idle 2000 heartbeat", no},
		{"the audit log ends early", dead + "700 other 5000 monitor", no},
		{"no audit log", "0 monitor 300 monitor", no},

		{"Recon: stranded", recon + "700 stored 1000 idle", unproven},
		{"Recon 2.0.0: stranded", recon + "700 stored-2.0 1000 idle", unproven},
		{"Recon: reloads its node table", recon + "700 stored loaded 1000 idle", no},
		{"Recon: back, and gone again", recon + "700 stored 702 ask stored 2000 stale", no},
		{"Recon: marked DEAD after registering", "300 stale 580 ask stored 600 dead cleared 900 idle", proven},
		{"Recon: the second registration repairs it", "300 stale 599 stored 600 dead cleared 601 ask stored 2000 stale", no},
	} {
		files := writeLogs(t, map[string]string{"scm": row.lines})
		want := logs.CannotTell
		if row.bug == proven {
			want = logs.Hit
		}
		if d, ok := diagnose(t, files...)["HDDS-17067"]; !ok || d.Answer != want {
			t.Errorf("%s: got %s, want %s: %s", row.name, d.Answer, want, d.Text)
		}
		checkGaps(t, row.name, files, "HDDS-17067", row.bug != no)
		checkGaps(t, row.name, files, "finding-15", false)
	}
}

// writeLogs writes a log and an audit log for each server, from lines as in TestLogsOfNodeHealth. It returns the files.
func writeLogs(t *testing.T, servers map[string]string) (files []string) {
	texts := map[string]string{}
	for server, lines := range servers {
		var at time.Time
		for word := range strings.FieldsSeq(lines) {
			if d, err := time.ParseDuration(word + "s"); err == nil {
				at = time.Date(2026, 3, 2, 11, 0, 0, 0, time.UTC).Add(d)
				continue
			}
			file, text := server+".log", "[main] INFO org.apache.hadoop.hdds.scm.node.Handler: "+nodeMessages[word]
			if strings.HasPrefix(nodeMessages[word], "|") {
				file, text = server+"-audit.log", nodeMessages[word]
			}
			at = at.Add(time.Millisecond)
			texts[file] += fmt.Sprintln(at.Format("2006-01-02 15:04:05,000"), text)
		}
	}
	dir := t.TempDir()
	for name, text := range texts {
		files = append(files, filepath.Join(dir, name))
		if err := os.WriteFile(files[len(files)-1], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// TestLogsOfSeveralSCMs checks that the logs of one SCM neither cause nor hide a hit in another.
func TestLogsOfSeveralSCMs(t *testing.T) {
	const (
		cutOff    = "0 heartbeat 300 stale 600 dead cleared 1000 other"
		stranded  = "0 heartbeat 300 stale 600 dead cleared 700 register 900 monitor 1000 other"
		restarted = "420 register 440 heartbeat 590 heartbeat 620 heartbeat 710 heartbeat"
	)
	type servers = map[string]string
	for _, row := range []struct {
		name    string
		servers servers
		want    logs.Answer
	}{
		{"one is cut off", servers{"scm1": cutOff, "scm2": "400 monitor " + restarted}, logs.CannotTell},
		{"only one gets heartbeats", servers{"scm1": stranded, "scm2": "400 monitor " + restarted}, logs.Hit},
		{"Recon has an audit log", servers{"scm1": cutOff, "recon": "0 loaded " + restarted}, logs.CannotTell},
		{"one lacks its log", servers{"scm1": cutOff, "scm2": restarted}, logs.CannotTell},
		{"the log of one, the audit log of another", servers{"scm1": "300 stale 600 dead cleared", "scm2": restarted},
			logs.CannotTell},
	} {
		files := writeLogs(t, row.servers)
		if d := diagnose(t, files...)["HDDS-17067"]; d.Answer != row.want || d.Text == "" {
			t.Errorf("%s: got %s, want %s: %s", row.name, d.Answer, row.want, d.Text)
		}

		// The same lines in one file, as docker compose prints them.
		var lines []string
		for _, file := range files {
			server := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(file), ".log"), "-audit")
			for _, line := range linesOf(t, file) {
				lines = append(lines, fmt.Sprintf("%-5s | %s", server, line))
			}
		}
		slices.SortFunc(lines, func(a, b string) int { return strings.Compare(a[len("recon"):], b[len("recon"):]) })
		file := filepath.Join(t.TempDir(), "compose")
		if err := os.WriteFile(file, []byte(strings.Join(lines, "")), 0o600); err != nil {
			t.Fatal(err)
		}
		if d := diagnose(t, file)["HDDS-17067"]; d.Answer != row.want || d.Text == "" {
			t.Errorf("%s, in one file: got %s, want %s: %s", row.name, d.Answer, row.want, d.Text)
		}
	}
}

// TestLogsShowTheEnd checks that the harm is over exactly if a later line ends it.
func TestLogsShowTheEnd(t *testing.T) {
	const (
		dead     = "0 heartbeat 300 stale 600 dead cleared "
		stranded = dead + "700 register 900 monitor 1000 other "
	)
	for _, row := range []struct {
		bug, lines, text string
		over             bool
	}{
		{"HDDS-17067", stranded, "still count", false},
		{"HDDS-17067", stranded + "1100 register 1102 heartbeat", "until it was back at 11:18:22", true},
		{"HDDS-17067", stranded + "1100 dead cleared", "until DeadNodeHandler ran again", true},
		{"HDDS-17067", stranded + "1100 start", "until SCM restarted", true},
		{"HDDS-17067", stranded + "1100 dead cleared 1400 register monitor 1700 other", "at 11:23:20", false},
		{"finding-15", dead + "700 heartbeat 703 readonly", "no line shows a registration", false},
		{"finding-15", dead + "700 heartbeat 703 readonly 900 register", "ended this", true},
	} {
		d := diagnose(t, writeLogs(t, map[string]string{"scm": row.lines})...)[row.bug]
		if (d.Answer == logs.Hit) != (row.bug == "HDDS-17067") || d.Over != row.over || !strings.Contains(d.Text, row.text) {
			t.Errorf("%s: got %s, over %v: %s; want over %v: %s", row.lines, d.Answer, d.Over, d.Text,
				row.over, row.text)
		}
	}
}
