//! Renders the Kubernetes manifests with kustomize, and checks them against the Kubernetes schemas
//! and each component's requirements. Every configuration file in them is parsed with the product's
//! own types.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, bail, ensure};
use bailiwick_approver::config::ApproverConfig;
use bailiwick_cli::commands::operator::drill::DrillPlan;
use bailiwick_cli::profile::Profile;
use bailiwick_edge::config::EdgeConfig;
use bailiwick_service::config::VaultConfig;
use bailiwick_tests::joiner::copy_folder;
use bailiwick_tests::pages::{commands, page};
use bailiwick_transport::TlsFiles;
use bailiwick_types::{Identity, PeerRole};
use serde_json::Value;

use super::{TOOLS, run, shipped, told, tool, yaml};

/// The kustomize roots that are applied separately: the provider's, and each committee's.
const ROOTS: [&str; 3] = ["cluster", "committees/workflow", "committees/legal-review"];
/// The optional kustomize root for drills.
const DRILL: &str = "drill";

/// The resources that a kustomize root renders to.
struct Manifests {
    folder: tempfile::TempDir,
    resources: Vec<Value>,
}

impl Manifests {
    /// Renders a shipped root only once for all tests. Each test gets a folder of its own.
    fn new(root: &'static str) -> anyhow::Result<Self> {
        static KNOWN: Mutex<BTreeMap<&str, (String, Vec<Value>)>> = Mutex::new(BTreeMap::new());
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((text, resources)) = known.get(root) {
            let mut copy = Self::unparsed(text)?;
            copy.resources.clone_from(resources);
            return Ok(copy);
        }
        let rendered = Self::at(&shipped("kubernetes").join(root))?;
        let text = std::fs::read_to_string(rendered.file())?;
        known.insert(root, (text, rendered.resources.clone()));
        Ok(rendered)
    }

    fn at(path: &Path) -> anyhow::Result<Self> {
        let text = told(
            Command::new(tool("kubectl")).arg("kustomize").arg(path),
            TOOLS,
        )?;
        let mut rendered = Self::unparsed(&text)?;
        rendered.resources = yaml(&rendered.file())?;
        Ok(rendered)
    }

    /// Writes the text to a file, and leaves the list of resources empty.
    fn unparsed(text: &str) -> anyhow::Result<Self> {
        let rendered = Self {
            folder: tempfile::tempdir()?,
            resources: Vec::new(),
        };
        std::fs::write(rendered.file(), text)?;
        Ok(rendered)
    }

    fn file(&self) -> PathBuf {
        self.folder.path().join("rendered.yaml")
    }

    fn of_kind(&self, kind: &str) -> impl Iterator<Item = &Value> {
        self.resources
            .iter()
            .filter(move |resource| resource["kind"] == kind)
    }
}

fn name(resource: &Value) -> &str {
    resource["metadata"]["name"].as_str().unwrap_or_default()
}

/// Returns whether a selector's `matchLabels` match these labels.
fn selects(selector: &Value, labels: &Value) -> bool {
    selector["matchLabels"]
        .as_object()
        .is_none_or(|wanted| wanted.iter().all(|(key, value)| labels[key] == *value))
}

fn validate(file: &Path) -> anyhow::Result<std::process::Output> {
    let mut command = Command::new(tool("kubernetes-validate"));
    run(command.args(["--strict", "--quiet"]).arg(file), TOOLS)
}

#[test]
fn every_manifest_is_of_its_schema() -> anyhow::Result<()> {
    for root in ROOTS.into_iter().chain([DRILL]) {
        let rendered = Manifests::new(root)?;
        let output = validate(&rendered.file())?;
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        let errors = String::from_utf8_lossy(&output.stderr).into_owned();
        ensure!(output.status.success(), "{root}: {text}{errors}");
    }
    Ok(())
}

/// Control for the test above: validation fails for an unknown key, and for a value of the wrong
/// type.
#[test]
fn invalid_manifest_fails_validation() -> anyhow::Result<()> {
    for (key, value) in [
        ("hostNetwrk", "true"),
        ("terminationGracePeriodSeconds", "soon"),
    ] {
        let yaml = format!(
            "apiVersion: v1\nkind: Pod\nmetadata:\n  name: bad\nspec:\n  {key}: {value}\n  \
             containers:\n    - name: bad\n      image: bad\n"
        );
        let rendered = Manifests::unparsed(&yaml)?;
        let output = validate(&rendered.file())?;
        ensure!(!output.status.success(), "{key} passed");
    }
    Ok(())
}

/// Checks the requirements of the restricted Pod Security Standard, and some stricter ones.
#[test]
fn every_container_is_confined_probed_and_limited() -> anyhow::Result<()> {
    for root in ROOTS {
        for set in Manifests::new(root)?.of_kind("StatefulSet") {
            let pod = &set["spec"]["template"]["spec"];
            let at = name(set);
            let context = &pod["securityContext"];
            ensure!(context["runAsNonRoot"] == true, "{at} may run as root");
            ensure!(
                context["seccompProfile"]["type"] == "RuntimeDefault",
                "{at}"
            );
            ensure!(
                pod["automountServiceAccountToken"] == false,
                "{at}: a token"
            );
            let apart = &pod["affinity"]["podAntiAffinity"];
            let apart = &apart["requiredDuringSchedulingIgnoredDuringExecution"][0];
            ensure!(apart["topologyKey"] == "kubernetes.io/hostname", "{at}");
            let labels = &set["spec"]["template"]["metadata"]["labels"];
            ensure!(
                selects(&apart["labelSelector"], labels),
                "{at}: from others"
            );
            for container in pod["containers"].as_array().context("containers")? {
                confined(at, container)?;
            }
        }
    }
    Ok(())
}

fn confined(at: &str, container: &Value) -> anyhow::Result<()> {
    let context = &container["securityContext"];
    ensure!(context["readOnlyRootFilesystem"] == true, "{at} may write");
    ensure!(context["allowPrivilegeEscalation"] == false, "{at}");
    ensure!(context["capabilities"]["drop"][0] == "ALL", "{at}");
    for resource in ["cpu", "memory"] {
        for bound in ["requests", "limits"] {
            let is = &container["resources"][bound][resource];
            ensure!(is.is_string(), "{at}: {bound} of {resource}");
        }
    }
    // A fault in one jurisdiction must not make all edges unready.
    let ready = if container["name"] == "edge" {
        "/readyz?partialok=true"
    } else {
        "/readyz"
    };
    for (probe, path) in [
        ("startupProbe", "/livez"),
        ("livenessProbe", "/livez"),
        ("readinessProbe", ready),
    ] {
        let get = &container[probe]["httpGet"];
        ensure!(
            get["path"] == path && get["port"] == "health",
            "{at}: {probe}"
        );
    }
    Ok(())
}

/// Each pod needs exactly one disruption budget: with none it is unprotected, and two would block
/// every eviction. The budget must use `minAvailable`. `maxUnavailable` counts from the existing
/// StatefulSets, so it would allow a second vault's eviction while a lost one is being replaced.
#[test]
fn disruption_budgets_allow_one_eviction() -> anyhow::Result<()> {
    for root in ROOTS {
        let rendered = Manifests::new(root)?;
        for budget in rendered.of_kind("PodDisruptionBudget") {
            let spec = &budget["spec"];
            let pods: u64 = rendered
                .of_kind("StatefulSet")
                .filter(|set| {
                    let labels = &set["spec"]["template"]["metadata"]["labels"];
                    selects(&spec["selector"], labels)
                })
                .filter_map(|set| set["spec"]["replicas"].as_u64())
                .sum();
            let stay = spec["minAvailable"].as_u64();
            let at = name(budget);
            ensure!(
                pods > 1 && stay == Some(pods - 1),
                "{at}: {stay:?} of {pods} stay"
            );
            ensure!(spec["maxUnavailable"].is_null(), "{at}");
        }
        for set in rendered.of_kind("StatefulSet") {
            let labels = &set["spec"]["template"]["metadata"]["labels"];
            let budgets: Vec<_> = rendered
                .of_kind("PodDisruptionBudget")
                .filter(|budget| selects(&budget["spec"]["selector"], labels))
                .collect();
            ensure!(budgets.len() == 1, "{}: {}", name(set), budgets.len());
        }
    }
    Ok(())
}

#[test]
fn network_policies_allow_only_listed_connections() -> anyhow::Result<()> {
    for root in ROOTS {
        let rendered = Manifests::new(root)?;
        let policies: Vec<_> = rendered.of_kind("NetworkPolicy").collect();
        let denies = |policy: &&&Value| {
            let spec = &policy["spec"];
            spec["podSelector"] == serde_json::json!({})
                && spec["policyTypes"] == serde_json::json!(["Ingress", "Egress"])
                && spec["ingress"].is_null()
                && spec["egress"].is_null()
        };
        ensure!(policies.iter().filter(denies).count() == 1, "{root}");
        for set in rendered.of_kind("StatefulSet") {
            let labels = &set["spec"]["template"]["metadata"]["labels"];
            let component = labels["app.kubernetes.io/component"]
                .as_str()
                .context("a component")?;
            let own = policies
                .iter()
                .filter(|policy| selects(&policy["spec"]["podSelector"], labels));
            let mut into = Vec::new();
            let mut out = Vec::new();
            for policy in own {
                into.extend(ports(&policy["spec"]["ingress"]));
                out.extend(ports(&policy["spec"]["egress"]));
            }
            into.sort();
            out.sort();
            let listens: &[&str] = match component {
                "vault" => &["frames", "health"],
                "edge" => &["health", "https"],
                _ => &["health"],
            };
            ensure!(into == listens, "{root}: {component} listens on {into:?}");
            let dials: &[&str] = match component {
                "vault" => &["443", "53", "53", "7411"],
                _ => &["53", "53", "7411"],
            };
            ensure!(out == dials, "{component} dials {out:?}");
        }
    }
    Ok(())
}

/// Checks that a CronJob's pod is confined like the services. Returns the pod, and the ports to
/// which it may connect.
fn job<'a>(rendered: &'a Manifests, wanted: &str) -> anyhow::Result<(&'a Value, Vec<String>)> {
    let job = rendered
        .of_kind("CronJob")
        .find(|job| name(job) == wanted)
        .context("a job")?;
    ensure!(job["spec"]["concurrencyPolicy"] == "Forbid");
    let template = &job["spec"]["jobTemplate"]["spec"]["template"];
    let pod = &template["spec"];
    ensure!(pod["securityContext"]["runAsNonRoot"] == true);
    ensure!(pod["automountServiceAccountToken"] == false);
    let context = &pod["containers"][0]["securityContext"];
    ensure!(context["readOnlyRootFilesystem"] == true);
    ensure!(context["capabilities"]["drop"][0] == "ALL");

    let labels = &template["metadata"]["labels"];
    let mut out: Vec<_> = rendered
        .of_kind("NetworkPolicy")
        .filter(|policy| selects(&policy["spec"]["podSelector"], labels))
        .flat_map(|policy| ports(&policy["spec"]["egress"]))
        .collect();
    out.sort();
    Ok((pod, out))
}

fn volume<'a>(pod: &'a Value, wanted: &str) -> anyhow::Result<&'a Value> {
    pod["volumes"]
        .as_array()
        .context("volumes")?
        .iter()
        .find(|volume| volume["name"] == wanted)
        .with_context(|| format!("the volume {wanted}"))
}

/// Returns a file from the ConfigMap that a pod mounts as its configuration.
fn configuration<'a>(rendered: &'a Manifests, pod: &Value, file: &str) -> anyhow::Result<&'a str> {
    let map = &volume(pod, "configuration")?["configMap"]["name"];
    let map = rendered
        .of_kind("ConfigMap")
        .find(|resource| resource["metadata"]["name"] == *map)
        .context("the configuration's map")?;
    map["data"][file]
        .as_str()
        .with_context(|| format!("{file} in the map"))
}

/// Parses a pod's profile, and checks that it names the identity for which the volume `tls` has a
/// certificate.
fn profile(rendered: &Manifests, pod: &Value, file: &str, tls: &str) -> anyhow::Result<Profile> {
    let certified = &volume(pod, tls)?["csi"]["volumeAttributes"]["csi.cert-manager.io/uri-sans"];
    let certified: Identity = certified.as_str().context("a URI name")?.parse()?;
    let text = configuration(rendered, pod, file)?;
    let profile = Profile::parse(text, Path::new("/")).map_err(anyhow::Error::msg)?;
    let configured = (&profile.name, &profile.trust_domain);
    ensure!(configured == (&certified.id, &certified.trust_domain));
    let role = match tls {
        "tls" => PeerRole::Operator,
        "backend" => PeerRole::Backend,
        "intake" => PeerRole::Intake,
        _ => PeerRole::Recipient,
    };
    ensure!(certified.role == role, "{tls} is {}", certified.role);
    mounted(pod, &profile.tls.certificate, tls)?;
    Ok(profile)
}

/// Checks that `file` is under the path at which the pod's first container mounts `volume`.
fn mounted(pod: &Value, file: &Path, volume: &str) -> anyhow::Result<()> {
    let folder = pod["containers"][0]["volumeMounts"]
        .as_array()
        .context("mounts")?
        .iter()
        .find(|mount| mount["name"] == volume)
        .and_then(|mount| mount["mountPath"].as_str())
        .with_context(|| format!("{volume} is mounted"))?;
    ensure!(file.starts_with(folder), "{} in {folder}", file.display());
    Ok(())
}

/// The key rotation job is confined like the services, connects only to DNS and the vaults, and has
/// the operator certificate that its profile names.
#[test]
fn the_key_rotation_is_an_operator_of_its_own() -> anyhow::Result<()> {
    let rendered = Manifests::new("cluster")?;
    let (pod, dials) = job(&rendered, "key-rotate")?;
    ensure!(dials == ["53", "53", "7411"], "it dials {dials:?}");
    let profile = profile(&rendered, pod, "operator.toml", "tls")?;
    ensure!(profile.trust.is_some() && profile.policies.is_some());
    Ok(())
}

/// The drill job is confined too. Each participant has its own certificate, and every file in the
/// plan is mounted.
#[test]
fn drill_job_has_every_identity_in_its_plan() -> anyhow::Result<()> {
    let rendered = Manifests::new(DRILL)?;
    let (pod, dials) = job(&rendered, "drill")?;
    ensure!(dials == ["7400", "7411"], "it dials {dials:?}");
    let plan = configuration(&rendered, pod, "drill.toml")?;
    let folder = Path::new("/etc/bailiwick");
    let plan = DrillPlan::parse(plan, folder).map_err(anyhow::Error::msg)?;
    ensure!(plan.reviewers.is_empty(), "people decide");
    mounted(pod, &plan.officer_key, "drill")?;
    let [backend, intake, recipient] = [
        (&plan.backend, "backend"),
        (&plan.intake, "intake"),
        (&plan.recipient, "recipient"),
    ]
    .map(|(path, role)| {
        mounted(pod, path, "configuration")?;
        let file = path.file_name().and_then(|file| file.to_str());
        profile(&rendered, pod, file.context("a file")?, role)
    });
    let backend = backend?;
    let intake = intake?;
    ensure!(backend.edge.is_some());
    ensure!(intake.trust.is_some() && intake.policies.is_some());
    ensure!(
        intake
            .pseudonym_keys
            .contains_key(plan.jurisdiction.as_str())
    );
    let key = recipient?.recipient_key.context("a recipient's key")?;
    mounted(pod, &key, "drill")
}

/// Each vault needs its own StatefulSet, because a lost vault's id is never reused and a larger set
/// cannot skip an ordinal. Applying the manifests must not restart all vaults at once. Each vault
/// also keeps snapshots on a second volume, and has the files for the README's backup settings.
#[test]
fn every_vault_is_a_set_of_its_own_and_keeps_snapshots() -> anyhow::Result<()> {
    let rendered = Manifests::new("cluster")?;
    let readme = page("deploy/kubernetes/README.md")?;
    let (_, rest) = readme.split_once("```toml").context("the backup's lines")?;
    let (backup, _) = rest.split_once("```").context("their end")?;
    let mut vaults = 0;
    for set in rendered.of_kind("StatefulSet") {
        let spec = &set["spec"];
        let pod = &spec["template"]["spec"];
        let container = &pod["containers"][0];
        if container["name"] != "vault" {
            continue;
        }
        vaults += 1;
        let at = name(set);
        ensure!(spec["replicas"] == 1, "{at}");
        ensure!(spec["updateStrategy"]["type"] == "OnDelete", "{at}");
        let local = rendered.folder.path().join("vault.toml");
        std::fs::write(
            &local,
            configuration(&rendered, pod, "vault.toml")?.to_owned() + backup,
        )?;
        let config = VaultConfig::load(&local)?;
        let backup = config.backup.context("backup")?;
        let bucket = backup.bucket.context("a bucket")?;
        mounted(pod, &backup.key, "backup-keys")?;
        mounted(pod, &bucket.credentials, "backup-keys")?;
        let secret = &volume(pod, "backup-keys")?["secret"]["secretName"];
        ensure!(*secret == format!("backup-keys-{}", config.region), "{at}");
        mounted(pod, &config.data, "data")?;
        let snapshots = config.snapshots.context("snapshots")?;
        mounted(pod, &snapshots.folder, "backups")?;
        let claims = spec["volumeClaimTemplates"]
            .as_array()
            .context("claims")?
            .iter()
            .map(name);
        ensure!(claims.eq(["data", "backups"]), "{at}");
        ensure!(container["resources"]["limits"]["memory"] == "1Gi", "{at}");
        ensure!(config.cache_mib <= 256, "{at}: a quarter of it");
    }
    ensure!(vaults == 6, "{vaults} vaults");
    Ok(())
}

/// Vaults can only become ready together. So they must find each other before they are ready, and
/// no StatefulSet may wait for another.
#[test]
fn vaults_find_each_other_before_they_are_ready() -> anyhow::Result<()> {
    let rendered = Manifests::new("cluster")?;
    for set in rendered.of_kind("StatefulSet") {
        let labels = &set["spec"]["template"]["metadata"]["labels"];
        if labels["app.kubernetes.io/component"] != "vault" {
            continue;
        }
        let own = &set["spec"]["serviceName"];
        let service = rendered
            .of_kind("Service")
            .find(|service| service["metadata"]["name"] == *own);
        let spec = &service.with_context(|| format!("the service {own}"))?["spec"];
        ensure!(spec["clusterIP"] == "None" && spec["publishNotReadyAddresses"] == true);
        ensure!(set["spec"]["template"]["spec"]["initContainers"].is_null());
    }
    Ok(())
}

/// An edge's certificate contains the DNS name of its Service. A terminating edge keeps serving for
/// a moment, for callers that do not yet know that it is going away.
#[test]
fn an_edge_has_its_name_and_ends_after_a_pause() -> anyhow::Result<()> {
    let rendered = Manifests::new("cluster")?;
    let edge = rendered
        .of_kind("StatefulSet")
        .find(|set| name(set) == "edge")
        .context("the edges")?;
    let service = rendered
        .of_kind("Service")
        .find(|service| name(service) == "edge");
    let namespace = &service.context("the edges' service")?["metadata"]["namespace"];
    let pod = &edge["spec"]["template"]["spec"];
    let names = &volume(pod, "tls")?["csi"]["volumeAttributes"];
    let names = names["csi.cert-manager.io/dns-names"]
        .as_str()
        .context("DNS names")?
        .replace(
            "${POD_NAMESPACE}",
            namespace.as_str().context("a namespace")?,
        );
    let names: Vec<&str> = names.split(',').collect();

    let drill = Manifests::new(DRILL)?;
    let (job, _) = job(&drill, "drill")?;
    let called = profile(&drill, job, "backend.toml", "backend")?
        .edge
        .context("the edge that the drill calls")?;
    let host = called.trim_start_matches("https://").split(':').next();
    ensure!(
        host.is_some_and(|host| names.contains(&host)),
        "{called}: {names:?}"
    );

    let pause = pod["containers"][0]["lifecycle"]["preStop"]["sleep"]["seconds"]
        .as_u64()
        .context("a pause before it ends")?;
    let grace = pod["terminationGracePeriodSeconds"].as_u64();
    // The grace period must cover the pause and a call, which takes at most 15 s.
    ensure!(
        pause >= 5 && grace >= Some(pause + 20),
        "{pause} s of {grace:?}"
    );
    Ok(())
}

/// Runs the README's commands for replacing a vault. They must remove one vault, add another, and
/// leave the rest unchanged.
#[test]
fn a_lost_node_is_replaced_by_the_commands_of_the_page() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let copy = folder.path().join("kubernetes");
    copy_folder(&shipped("kubernetes"), &copy)?;
    let script = commands(&page("deploy/kubernetes/README.md")?);
    let mut shell = Command::new("bash");
    shell.args(["-euo", "pipefail", "-c", &script]);
    told(shell.current_dir(&copy), "apt-get install bash")?;

    let sets = |of: &Manifests| -> BTreeMap<String, Value> {
        of.of_kind("StatefulSet")
            .map(|set| (name(set).to_owned(), set.clone()))
            .collect()
    };
    let mut before = sets(&Manifests::new("cluster")?);
    before.remove("vault-3").context("the old node")?;
    let rendered = Manifests::at(&copy.join("cluster"))?;
    let mut after = sets(&rendered);
    let new = after.remove("vault-7").context("the new node")?;
    ensure!(before == after, "another set has changed");
    let identity = identity_of(&rendered, &new, "vault-7-0")?;
    ensure!(
        identity.to_string().ends_with("/vault/eu/vault-7"),
        "{identity}"
    );
    Ok(())
}

/// Returns the ports that a network policy's rules allow. A rule without ports or peers yields
/// `everything`.
fn ports(rules: &Value) -> Vec<String> {
    rules
        .as_array()
        .into_iter()
        .flatten()
        .flat_map(|rule| {
            let named = rule["from"]
                .as_array()
                .or(rule["to"].as_array())
                .is_some_and(|peers| !peers.is_empty());
            let ports = rule["ports"].as_array().filter(|_| named);
            match ports {
                Some(ports) => ports
                    .iter()
                    .map(|port| port["port"].to_string().replace('"', ""))
                    .collect(),
                None => vec!["everything".to_owned()],
            }
        })
        .collect()
}

/// Each pod's name, configuration file and certificate must agree on its identity, and it must
/// declare the ports on which it listens.
#[test]
fn pod_configuration_matches_its_certificate() -> anyhow::Result<()> {
    let mut identities = BTreeMap::new();
    for root in ROOTS {
        let rendered = Manifests::new(root)?;
        for set in rendered.of_kind("StatefulSet") {
            let replicas = set["spec"]["replicas"].as_u64().context("replicas")?;
            for ordinal in 0..replicas {
                let pod = format!("{}-{ordinal}", name(set));
                let identity = identity_of(&rendered, set, &pod)
                    .with_context(|| format!("the pod {pod} of {root}"))?;
                let twice = identities.insert(identity.to_string(), pod);
                ensure!(twice.is_none(), "{identity} is two pods");
            }
        }
    }
    ensure!(identities.len() >= 13, "{identities:?}");
    Ok(())
}

fn identity_of(rendered: &Manifests, set: &Value, pod: &str) -> anyhow::Result<Identity> {
    let template = &set["spec"]["template"]["spec"];
    let names = &volume(template, "tls")?["csi"]["volumeAttributes"];
    let names = &names["csi.cert-manager.io/uri-sans"];
    let certified: Identity = names
        .as_str()
        .context("a URI name")?
        .replace("${POD_NAME}", pod)
        .parse()?;

    let container = &template["containers"][0];
    let file = container["args"][2]
        .as_str()
        .context("--config FILE")?
        .replace("$(POD_NAME)", pod);
    let file = Path::new(&file).file_name().context("a file")?;
    let text = configuration(rendered, template, &file.to_string_lossy())?;
    let local = rendered.folder.path().join(file);
    std::fs::write(&local, text)?;

    let (configured, tls, listens) = configured(&container["args"][0], &local)?;
    for role in [
        PeerRole::Vault,
        PeerRole::ApproverWorkflow,
        PeerRole::ApproverLegalReview,
    ] {
        let own = tls
            .families
            .iter()
            .any(|family| family.roles.contains(&role));
        ensure!(own, "any authority makes a certificate of the role {role}");
    }
    ensure!(configured == certified, "{configured} and {certified}");
    for address in listens {
        let port: u64 = address.rsplit(':').next().context("a port")?.parse()?;
        let open = container["ports"]
            .as_array()
            .context("ports")?
            .iter()
            .any(|open| open["containerPort"] == port);
        ensure!(open, "port {port} is not declared");
    }
    Ok(configured)
}

/// Returns the identity, TLS files and listen addresses from a service's configuration.
fn configured(verb: &Value, path: &Path) -> anyhow::Result<(Identity, TlsFiles, Vec<String>)> {
    let (trust_domain, role, region, id, tls, listens) = match verb.as_str() {
        Some("vault") => {
            let config = VaultConfig::load(path)?;
            let listens = vec![config.listen, config.health];
            let region = Some(config.region);
            (
                config.trust_domain,
                PeerRole::Vault,
                region,
                config.name,
                config.tls,
                listens,
            )
        }
        Some("approver") => {
            let config = ApproverConfig::load(path)?;
            let role = PeerRole::approver(config.role);
            (
                config.trust_domain,
                role,
                None,
                config.name,
                config.tls,
                vec![config.health],
            )
        }
        Some("edge") => {
            let config = EdgeConfig::load(path)?;
            let listens = vec![config.listen, config.health];
            (
                config.trust_domain,
                PeerRole::Edge,
                None,
                config.name,
                config.tls,
                listens,
            )
        }
        other => bail!("{other:?} is no service"),
    };
    let identity = Identity {
        trust_domain,
        role,
        region,
        id,
    };
    Ok((identity, tls, listens))
}
