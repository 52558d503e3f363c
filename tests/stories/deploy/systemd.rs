//! Checks the systemd units: their exposure score, their syntax, and the system calls that they
//! allow.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, ensure};
use bailiwick_tests::{cluster, inside, ip, window, write_script};

use super::{shipped, told};

/// The highest exposure score that a unit may have. systemd's scale is 0 to 10, and lower is
/// better.
const EXPOSURE: f64 = 2.0;
const SYSTEMD: &str = "apt-get install systemd";
const STRACE: &str = "apt-get install strace";
/// A system call that every thread makes when it starts.
const FIRST_CALL: &str = "set_robust_list";

fn units() -> anyhow::Result<Vec<PathBuf>> {
    let mut units = Vec::new();
    for entry in std::fs::read_dir(shipped("systemd"))? {
        let path = entry?.path();
        if path.extension().is_some_and(|end| end == "service") {
            units.push(path);
        }
    }
    units.sort();
    ensure!(units.len() >= 3, "vault, approver and edge have units");
    Ok(units)
}

/// Replaces a unit's programs, which are not installed here.
fn without_programs(unit: &str) -> String {
    unit.replace("/usr/bin/bailiwick-keyholder", "/usr/bin/true")
        .replace("/usr/bin/bailiwick", "/usr/bin/true")
        .replace("/usr/bin/mbsync", "/usr/bin/true")
}

/// Parses the number after `Overall exposure level for <unit>:`.
fn exposure(analysis: &str) -> anyhow::Result<f64> {
    let line = analysis
        .lines()
        .find(|line| line.contains("Overall exposure level"))
        .context("the analysis has no overall exposure level")?;
    let rating = line
        .rsplit(": ")
        .next()
        .context("the level is after a colon")?;
    let number = rating
        .split_whitespace()
        .next()
        .context("the level is a number")?;
    number
        .parse()
        .with_context(|| format!("{number} is the level"))
}

fn rate(unit: &Path) -> anyhow::Result<f64> {
    let mut command = Command::new("systemd-analyze");
    command.args(["security", "--offline=true", "--no-pager"]);
    exposure(&told(command.arg(unit), SYSTEMD)?)
}

#[test]
fn every_unit_is_exposed_at_most_as_promised() -> anyhow::Result<()> {
    for unit in units()? {
        let level = rate(&unit)?;
        ensure!(level <= EXPOSURE, "{} is at {level}", unit.display());
    }
    Ok(())
}

/// An approver or intake desk with a console or a token needs slightly more privileges, but must
/// stay within the same limit.
#[test]
fn a_service_with_a_console_is_exposed_as_promised() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    for (name, parts) in [
        (
            "bailiwick-approver@workflow.service",
            &[
                "bailiwick-approver@.service",
                "bailiwick-approver-keyholder.conf",
                "bailiwick-approver-console.conf",
            ][..],
        ),
        (
            "bailiwick-approver@legal-review.service",
            &[
                "bailiwick-approver@.service",
                "bailiwick-approver-keyholder.conf",
                "bailiwick-approver-token.conf",
            ][..],
        ),
        (
            "bailiwick-desk.service",
            &["bailiwick-desk.service", "bailiwick-desk-console.conf"][..],
        ),
    ] {
        let unit = folder.path().join(name);
        let mut text = String::new();
        for part in parts {
            text.push_str(&std::fs::read_to_string(shipped("systemd").join(part))?);
        }

        std::fs::write(&unit, without_programs(&text))?;
        let level = rate(&unit)?;
        ensure!(level <= EXPOSURE, "{name} is at {level}");

        let output = super::run(
            Command::new("systemd-analyze").arg("verify").arg(&unit),
            SYSTEMD,
        )?;
        let errors = String::from_utf8_lossy(&output.stderr);
        ensure!(
            output.status.success() && errors.is_empty(),
            "{name}: {errors}"
        );
    }

    Ok(())
}

/// Without the boot id, a vault that has crashed must assume that it has lost writes.
#[test]
fn the_vaults_unit_does_not_hide_the_boot_id() -> anyhow::Result<()> {
    let unit = std::fs::read_to_string(shipped("systemd").join("bailiwick-vault.service"))?;
    ensure!(
        !unit.lines().any(|line| line.starts_with("ProcSubset=")),
        "the vault cannot read /proc/sys"
    );
    Ok(())
}

/// Debian has `/bin/kill` in a package that a minimal system lacks.
#[test]
fn the_package_requires_the_program_that_reloads_a_unit() -> anyhow::Result<()> {
    for unit in units()? {
        let text = std::fs::read_to_string(&unit)?;
        let mut reloads = text
            .lines()
            .filter_map(|line| line.strip_prefix("ExecReload="));
        ensure!(
            reloads.all(|command| command.starts_with("/bin/kill ")),
            "{}",
            unit.display()
        );
    }

    let control = std::fs::read_to_string(shipped("package").join("debian/control"))?;
    let required = control.lines().next().unwrap_or_default();
    ensure!(
        required.split(", ").any(|name| name == "procps"),
        "{required}"
    );
    Ok(())
}

/// Control for the exposure tests: a unit without hardening scores above the limit.
#[test]
fn a_unit_without_hardening_is_seen() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let unit = folder.path().join("bare.service");
    std::fs::write(&unit, "[Service]\nExecStart=/usr/bin/true\n")?;
    let level = rate(&unit)?;
    ensure!(level > EXPOSURE, "a bare unit is at {level}");
    Ok(())
}

/// `systemd-analyze verify` reports any unknown key or bad value on its standard error.
#[test]
fn systemd_understands_every_line() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    for unit in units()? {
        // A template unit is verified as an instance.
        let text = without_programs(&std::fs::read_to_string(&unit)?);
        let name = unit.file_name().context("a name")?.to_string_lossy();
        let copy = folder.path().join(name.replace('@', "@workflow"));
        std::fs::write(&copy, text)?;
        let mut command = Command::new("systemd-analyze");
        let output = super::run(command.arg("verify").arg(&copy), SYSTEMD)?;
        let errors = String::from_utf8_lossy(&output.stderr);
        let clean = output.status.success() && errors.is_empty();
        ensure!(clean, "{}: {errors}", unit.display());
    }
    Ok(())
}

/// A timer without a service, or with a time that never occurs, would fail silently.
#[test]
fn every_timer_has_a_unit_and_a_time() -> anyhow::Result<()> {
    let mut timers = 0;
    for entry in std::fs::read_dir(shipped("systemd"))? {
        let path = entry?.path();
        if path.extension().is_none_or(|end| end != "timer") {
            continue;
        }

        timers += 1;
        ensure!(
            path.with_extension("service").exists(),
            "{}",
            path.display()
        );

        let text = std::fs::read_to_string(&path)?;
        let time = text
            .lines()
            .find_map(|line| line.strip_prefix("OnCalendar="))
            .with_context(|| format!("{} has no time", path.display()))?;

        let mut command = Command::new("systemd-analyze");
        let next = told(command.args(["calendar", time]), SYSTEMD)?;
        ensure!(next.contains("Next elapse"), "{}: {next}", path.display());
        ensure!(text.contains("Persistent=yes"), "{}", path.display());
    }

    ensure!(
        timers == 5,
        "keys, revocation lists, the drill, the rehearsal and e-mails have timers"
    );
    Ok(())
}

/// Adds the system calls of a systemd filter set, including nested sets, to `into`.
fn expand(set: &str, into: &mut BTreeSet<String>) -> anyhow::Result<()> {
    let mut command = Command::new("systemd-analyze");
    command.args(["syscall-filter", "--no-pager", set]);
    for line in told(&mut command, SYSTEMD)?.lines().skip(1) {
        let name = line.trim();
        if name.starts_with('@') {
            expand(name, into)?;
        } else if !name.is_empty() && !name.starts_with('#') {
            into.insert(name.to_owned());
        }
    }
    Ok(())
}

/// Returns the values of a unit's `SystemCallFilter=` lines.
pub(crate) fn filters(unit: &Path) -> anyhow::Result<Vec<String>> {
    let text = std::fs::read_to_string(unit)?;
    let filters = text
        .lines()
        .filter_map(|line| line.strip_prefix("SystemCallFilter="));
    Ok(filters.map(str::to_owned).collect())
}

/// Returns the system calls that a unit's filters allow, applied in order as systemd does.
pub(crate) fn allowed_calls(filters: &[String]) -> anyhow::Result<BTreeSet<String>> {
    let mut allowed = BTreeSet::new();
    expand("@default", &mut allowed)?;
    for filter in filters {
        let denied = filter.starts_with('~');
        for name in filter.trim_start_matches('~').split_whitespace() {
            let mut calls = BTreeSet::new();
            if name.starts_with('@') {
                expand(name, &mut calls)?
            } else {
                calls.insert(name.to_owned());
            }

            if denied {
                allowed.retain(|call| !calls.contains(call))
            } else {
                allowed.extend(calls)
            }
        }
    }

    ensure!(allowed.contains("read"), "a unit that may not even read");
    Ok(allowed)
}

/// Writes a wrapper script that runs `program` under `strace`, and records every system call that
/// is not in `allowed`. It also records `FIRST_CALL`, because `strace` stops a thread at every call
/// until it has recorded one of them, which makes the product many times slower.
pub(crate) fn watched(
    folder: &Path,
    allowed: &BTreeSet<String>,
    program: &str,
) -> anyhow::Result<PathBuf> {
    // The question mark makes `strace` ignore names that it does not know.
    let names: Vec<_> = allowed
        .iter()
        .filter(|name| *name != FIRST_CALL)
        .map(|name| format!("?{name}"))
        .collect();
    let script = format!(
        "#!/bin/sh\nexec strace -D -f --seccomp-bpf -qq -e signal=none -o '{}'/$$.calls \
         -e 'trace=!{}' '{program}' \"$@\"\n",
        folder.display(),
        names.join(","),
    );
    let path = folder.join("watched");
    write_script(&path, &script)?;
    Ok(path)
}

/// Returns the name of the call in a line such as `71 mount(..) = 0` or
/// `71 <... mount resumed>) = 0`.
fn call_in(line: &str) -> &str {
    let call = line.trim_start_matches(|character: char| {
        character.is_ascii_digit() || " <.".contains(character)
    });
    call.split(['(', ' ']).next().unwrap_or(call)
}

/// Returns the number of processes whose calls were recorded, and the calls that are not `allowed`.
pub(crate) fn forbidden_calls(
    folder: &Path,
    allowed: &BTreeSet<String>,
) -> anyhow::Result<(usize, Vec<String>)> {
    // `strace` writes `???` if a process ends while it is reading the call of one of its threads.
    let is_forbidden = |line: &&str| call_in(line) != "???" && !allowed.contains(call_in(line));
    let mut files = 0;
    let mut calls = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path.extension().is_some_and(|end| end == "calls") {
            let text = std::fs::read_to_string(&path)?;
            files += usize::from(text.lines().any(|line| call_in(line) == FIRST_CALL));
            calls.extend(text.lines().filter(is_forbidden).map(str::to_owned));
        }
    }
    Ok((files, calls))
}

/// A filter that is too narrow would first kill a service in production. So this runs a whole
/// cluster through storing, deciding and disclosing, and checks that no process makes a call that
/// the units forbid.
#[tokio::test(flavor = "multi_thread")]
async fn no_service_needs_a_system_call_that_its_unit_forbids() -> anyhow::Result<()> {
    told(Command::new("strace").arg("--version"), STRACE)?;
    let units = units()?;
    let first = filters(&units[0])?;
    for unit in &units {
        let mut own = filters(unit)?;
        // The story of the mail service watches the commands of its two units.
        if unit.display().to_string().contains("/bailiwick-mail") {
            ensure!(own.pop().as_deref() == Some("pipe pipe2"));
        }
        ensure!(own == first, "the units differ");
    }

    let allowed = allowed_calls(&first)?;
    let folder = tempfile::tempdir()?;
    let product = env!("CARGO_BIN_EXE_bailiwick-process");
    let program = watched(folder.path(), &allowed, product)?;
    {
        let cluster = cluster(&program.display().to_string(), &[]).await?;
        let at = inside(window(), 3);
        cluster
            .put(vec![ip("filtered", "FR", "192.0.2.7", 4711, &at)])
            .await?;

        let request = cluster.request("filtered", "filter-1").await?.id;
        cluster
            .approve(request, &["anna", "ben", "dora", "emil"])
            .await?;
        ensure!(cluster.values(request).await? == ["192.0.2.7"], "opened");
    }

    let (files, calls) = forbidden_calls(folder.path(), &allowed)?;
    ensure!(files >= 13, "{files} services were watched");
    ensure!(calls.is_empty(), "forbidden calls were made: {calls:#?}");
    Ok(())
}
