//! Every vault on a machine of its own, as far as the network goes: a namespace with one cable to a bridge. Edges,
//! approvers and clients share the one that the bridge is in.
//!
//! ```text
//! this namespace: bridge 10.77.0.254 -+- cable - vault-1's namespace 10.77.0.1
//!                                     +- cable - vault-2's namespace 10.77.0.2
//!                                     +- ..
//! ```
//! Where a packet goes is written down by hand, and a cut is a wrong address: packets leave and reach nobody, as on a
//! broken line, and nobody is told.

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};

use anyhow::{Context, ensure};
use bailiwick_cli::dev::layout::VAULTS;
use bailiwick_cli::dev::ports::Ports;
use bailiwick_tests::files;
use bailiwick_tests::namespace::Namespace;

/// Last part of the address of everybody who is no vault.
pub(super) const OTHERS: u16 = 254;
/// Nobody has it.
const NOBODY: u16 = 255;

/// The namespaces; they end with it.
pub(super) struct Network {
    /// In the order of the vaults.
    machines: Vec<Namespace>,
    /// The program that delays packets, if there is a distance. It ends when its input is closed with this value.
    _cables: Option<Child>,
}

/// Starts `cables.py`, and waits until it has made its devices.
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

/// The address of a network card.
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
    /// Lays all cables, with this round trip between two vaults. The process must be in a network namespace of its own already.
    ///
    /// # Errors
    /// When the system does not allow it.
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
            let (holder, own) = (machine.holder(), card(number));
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

    /// All vaults, and the others as one.
    pub(super) fn everybody(&self) -> Vec<u16> {
        VAULTS
            .iter()
            .map(|(number, _)| *number)
            .chain([OTHERS])
            .collect()
    }

    /// What a shell puts before a command that is to run on a vault's machine.
    pub(super) fn enter(&self, vault: u16) -> String {
        let holder = self.machines[usize::from(vault) - 1].holder();
        format!("nsenter --net=/proc/{holder}/ns/net --")
    }

    /// Packets from one to another reach nobody from now on.
    pub(super) fn cut(&self, from: u16, to: u16) -> anyhow::Result<()> {
        self.send(from, to, NOBODY)
    }

    /// Packets from one to another arrive again.
    pub(super) fn mend(&self, from: u16, to: u16) -> anyhow::Result<()> {
        self.send(from, to, to)
    }

    fn send(&self, from: u16, to: u16, card_of: u16) -> anyhow::Result<()> {
        let device = if from == OTHERS { "hub" } else { "cable" };
        let (to, card) = (address(to), card(card_of));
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

/// All files of a development cluster get the vaults' addresses in this network.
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

/// Where a vault listens, for people who ask it over HTTP.
pub(super) fn host(vault: u16) -> String {
    address(vault)
}
