//! Assigns the loopback ports of a development cluster, and checks that they are free.
//!
//! ```text
//! base        edge, HTTPS
//! base + 1    edge, health
//! base + 2    a second intake desk, if the user starts it, HTTPS
//! base + 3    that desk, health
//! base + 4    start page and consoles, HTTP
//! base + 5    the desk for clerks and programs, HTTPS
//! base + 6    that desk, health
//! base + 10+i vault i, frames        (i = 1 to 6)
//! base + 20+i vault i, health
//! base + 30+i workflow approver i, health      (i = 1 to 7)
//! base + 40+i legal-review approver i, health
//! base + 50+i vault i, the public logs, HTTP
//! ```

use std::io;
use std::net::Ipv4Addr;

use bailiwick_daemon::failure::Failure;
use bailiwick_types::{Role, Slot};
use tokio::net::TcpSocket;

use super::layout::approver;

/// The ports of one development cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ports {
    base: u16,
}

impl Ports {
    /// The number of consecutive ports that a cluster reserves, starting at its base.
    pub const SPAN: u16 = 60;

    /// Returns the ports of the cluster whose first port is `base`.
    pub fn from_base(base: u16) -> Self {
        Self { base }
    }

    /// Returns the first port of the range.
    pub fn base(self) -> u16 {
        self.base
    }

    /// Returns the edge's HTTPS port.
    pub fn edge(self) -> u16 {
        self.base
    }

    /// Returns the edge's health port.
    pub fn edge_health(self) -> u16 {
        self.base + 1
    }

    /// Returns the second intake desk's HTTPS port.
    pub fn desk(self) -> u16 {
        self.base + 2
    }

    /// Returns the second intake desk's health port.
    pub fn desk_health(self) -> u16 {
        self.base + 3
    }

    /// Returns the port of the start page and the consoles.
    pub fn console(self) -> u16 {
        self.base + 4
    }

    /// Returns the HTTPS port of the intake desk behind the clerk's console.
    pub fn clerk(self) -> u16 {
        self.base + 5
    }

    /// Returns the health port of the intake desk behind the clerk's console.
    pub fn clerk_health(self) -> u16 {
        self.base + 6
    }

    /// Returns the origin of the start page and the consoles. It uses `localhost` because browsers
    /// do not let passkeys sign for an IP address.
    pub fn console_origin(self) -> String {
        format!("http://localhost:{}", self.console())
    }

    /// Returns the port on which a vault accepts the cluster's binary protocol.
    pub fn vault(self, node: u16) -> u16 {
        self.base + 10 + node
    }

    /// Returns a vault's health port.
    pub fn vault_health(self, node: u16) -> u16 {
        self.base + 20 + node
    }

    /// Returns the port on which a vault serves the published audit logs.
    pub fn vault_public(self, node: u16) -> u16 {
        self.base + 50 + node
    }

    /// Returns an approver's health port.
    pub fn approver_health(self, role: Role, slot: u8) -> u16 {
        let first = match role {
            Role::Workflow => 30,
            Role::LegalReview => 40,
        };
        self.base + first + u16::from(slot)
    }

    /// Returns every port that a cluster may use, even with the largest committees, each with a
    /// description of its user.
    pub fn all(self) -> Vec<(String, u16)> {
        let mut ports = vec![
            ("the edge".to_owned(), self.edge()),
            ("the edge's health".to_owned(), self.edge_health()),
            ("the desk".to_owned(), self.desk()),
            ("the desk's health".to_owned(), self.desk_health()),
            ("the start page".to_owned(), self.console()),
            ("the clerk's desk".to_owned(), self.clerk()),
            ("the clerk's desk's health".to_owned(), self.clerk_health()),
        ];

        for node in 1..=6 {
            ports.push((format!("vault-{node}"), self.vault(node)));
            ports.push((format!("vault-{node}'s health"), self.vault_health(node)));
            ports.push((
                format!("vault-{node}'s public logs"),
                self.vault_public(node),
            ));
        }

        for slot in 1..=Slot::LIMIT {
            for role in Role::ALL {
                let whose = format!("{}'s health", approver(role, slot));
                ports.push((whose, self.approver_health(role, slot)));
            }
        }

        ports
    }

    /// Checks that every port is free. Another process may still take a port before a child binds
    /// it, in which case the child's log names the port.
    ///
    /// # Errors
    /// Returns a usage [`Failure`] that names the first port that is taken.
    pub fn check_free(self) -> Result<(), Failure> {
        for (whose, port) in self.all() {
            if let Err(error) = probe(port) {
                return Err(Failure::usage(
                    format!("port {port} is not free"),
                    format!("{whose} needs 127.0.0.1:{port}: {error}"),
                    "stop the process that uses it, or choose other ports with --port and --data",
                ));
            }
        }
        Ok(())
    }
}

/// Binds a port as a server would, which fails if a program listens on it.
///
/// The socket must not listen. If another thread starts a process at this moment, the child holds a
/// copy of the socket until it has loaded its program, and a listening copy would keep the port
/// taken.
fn probe(port: u16) -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    socket.set_reuseaddr(true)?;
    socket.bind((Ipv4Addr::LOCALHOST, port).into())?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn ports_are_distinct_and_within_the_span() {
        let ports = Ports::from_base(7400);
        let all: BTreeSet<u16> = ports.all().into_iter().map(|(_, port)| port).collect();
        assert_eq!(all.len(), ports.all().len());
        assert!(
            all.iter()
                .all(|port| (7400..7400 + Ports::SPAN).contains(port))
        );
    }

    /// Linux lets two sockets share a port until one of them listens.
    #[cfg(target_os = "linux")]
    #[test]
    fn a_probe_that_a_child_still_holds_leaves_the_port_free() {
        let inherited = probe(0).expect("a free port");
        let address = inherited.local_addr().expect("bound");
        probe(address.port()).expect("a second check finds the port free");
        TcpListener::bind(address).expect("a server can listen");
    }

    #[test]
    fn a_taken_port_is_named() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
        let port = taken.local_addr().expect("bound").port();
        let failure = Ports::from_base(port)
            .check_free()
            .expect_err("the first port is taken");
        assert!(failure.what.contains(&port.to_string()), "{failure}");
    }
}
