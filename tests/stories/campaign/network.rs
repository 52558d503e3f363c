//! Gives each vault its own network namespace, with one virtual cable to a bridge. Edges, approvers
//! and clients share the namespace that contains the bridge.
//!
//! ```text
//! this namespace: bridge 10.77.0.254 -+- cable - vault-1's namespace 10.77.0.1
//!                                     +- cable - vault-2's namespace 10.77.0.2
//!                                     +- ..
//! ```
//! All neighbour (ARP) entries are static. A link is cut by setting a wrong hardware address, so
//! packets are sent but silently lost, as on a broken line.

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, ensure};
use bailiwick_devcluster::layout::VAULTS;
use bailiwick_devcluster::ports::Ports;
use bailiwick_tests::files;
use bailiwick_tests::namespace::Namespace;

/// The last byte of the IP address that all processes other than vaults share.
pub(super) const OTHERS: u16 = 254;
/// A machine number that is not in use. Packets to its hardware address are lost.
const NOBODY: u16 = 255;

/// The vaults' network namespaces, which end when this is dropped.
pub(super) struct Network {
    /// One namespace per vault, in the order of `VAULTS`.
    machines: Vec<Namespace>,
    /// The program that delays packets, if a round-trip time is set. Dropping this closes its
    /// input, which makes it exit.
    _cables: Option<Child>,
}

/// Starts `cables.py`, and waits until it has created its network devices.
fn long_cables(round_trip_ms: u64) -> anyhow::Result<Child> {
    let mut cables = Command::new("python3")
        .args(["-c", include_str!("cables.py"), &round_trip_ms.to_string()])
        .args(VAULTS.map(|(number, _)| number.to_string()))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .context("run python3")?;
    let mut said = String::new();
    BufReader::new(cables.stdout.take().context("its output")?).read_line(&mut said)?;
    ensure!(
        said == "up\n",
        "cannot make tap devices; is /dev/net/tun accessible?"
    );
    Ok(cables)
}

fn address(machine: u16) -> String {
    format!("10.77.0.{machine}")
}

/// Returns the hardware address of a machine's network card.
fn card(machine: u16) -> String {
    format!("02:00:00:00:00:{machine:02x}")
}

fn run(command: &mut Command) -> anyhow::Result<()> {
    let ran = command.output().with_context(|| format!("{command:?}"))?;
    let said = String::from_utf8_lossy(&ran.stderr);
    ensure!(ran.status.success(), "{command:?}: {said}");
    Ok(())
}

impl Network {
    /// Creates the namespaces and cables, with this round-trip time between two vaults. The process
    /// must already be in its own network namespace.
    ///
    /// # Errors
    /// Fails if the operating system does not allow it.
    pub(super) fn new(round_trip_ms: Option<u64>) -> anyhow::Result<Self> {
        let ip = |arguments: &str| run(Command::new("ip").args(arguments.split_whitespace()));
        ip("link set lo up")?;
        ip(&format!(
            "link add hub address {} type bridge",
            card(OTHERS)
        ))?;
        ip(&format!("address add {}/24 dev hub", address(OTHERS)))?;
        ip("link set hub up")?;

        let cables = round_trip_ms.map(long_cables).transpose()?;
        let mut machines = Vec::new();
        for (number, _) in VAULTS {
            let machine = Namespace::new()?;
            let holder = machine.holder();
            let own = card(number);
            let far_end = format!("name cable address {own} netns {holder}");
            if cables.is_some() {
                ip(&format!("link set dev far{number} {far_end}"))?;
            } else {
                ip(&format!("link add cable{number} type veth peer {far_end}"))?;
            }

            ip(&format!("link set cable{number} master hub up"))?;
            machines.push(machine);
        }

        let network = Self {
            machines,
            _cables: cables,
        };
        for (number, _) in VAULTS {
            network.ip(
                number,
                &format!("address add {}/24 dev cable", address(number)),
            )?;
            network.ip(number, "link set cable up")?;
        }

        let everybody = network.everybody();
        for from in &everybody {
            for to in everybody.iter().filter(|to| *to != from) {
                network.send(*from, *to, *to)?;
            }
        }

        Ok(network)
    }

    /// Returns the numbers of all machines: the vaults, and `OTHERS`.
    pub(super) fn everybody(&self) -> Vec<u16> {
        VAULTS
            .iter()
            .map(|(number, _)| *number)
            .chain([OTHERS])
            .collect()
    }

    /// Returns the shell prefix that runs a command on a vault's machine.
    pub(super) fn enter(&self, vault: u16) -> String {
        let holder = self.machines[usize::from(vault) - 1].holder();
        format!("nsenter --net=/proc/{holder}/ns/net --")
    }

    /// Drops all packets from the machine `from` to the machine `to`.
    pub(super) fn cut(&self, from: u16, to: u16) -> anyhow::Result<()> {
        self.send(from, to, NOBODY)
    }

    /// Delivers packets from the machine `from` to the machine `to` again.
    pub(super) fn mend(&self, from: u16, to: u16) -> anyhow::Result<()> {
        self.send(from, to, to)
    }

    fn send(&self, from: u16, to: u16, card_of: u16) -> anyhow::Result<()> {
        let device = if from == OTHERS { "hub" } else { "cable" };
        let to = address(to);
        let card = card(card_of);
        self.ip(
            from,
            &format!("neighbour replace {to} lladdr {card} dev {device} nud permanent"),
        )
    }

    /// Runs `ip` on a machine.
    fn ip(&self, machine: u16, arguments: &str) -> anyhow::Result<()> {
        let mut command = match self.machines.get(usize::from(machine) - 1) {
            Some(vault) => vault.command("ip"),
            None => Command::new("ip"),
        };
        run(command.args(arguments.split_whitespace()))
    }
}

/// Rewrites a development cluster's configuration files to use the vaults' addresses in this
/// network.
pub(super) fn move_in(root: &Path, ports: Ports) -> anyhow::Result<()> {
    for path in files(root)? {
        if path.extension().is_none_or(|end| end != "toml") {
            continue;
        }

        let before = std::fs::read_to_string(&path)?;
        let mut text = before.clone();
        for (number, _) in VAULTS {
            let own = [
                ports.vault(number),
                ports.vault_health(number),
                ports.vault_public(number),
            ];
            for port in own {
                let on_loopback = format!("\"127.0.0.1:{port}\"");
                text = text.replace(&on_loopback, &format!("\"{}:{port}\"", address(number)));
            }
        }

        if text != before {
            std::fs::write(&path, text)?;
        }
    }

    Ok(())
}

/// Returns a vault's IP address, for HTTP requests to it.
pub(super) fn host(vault: u16) -> String {
    address(vault)
}
