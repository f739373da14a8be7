# Turns the CycloneDX plugin's list of Maven dependencies into the bill of materials of a package.
# The input is the output of sha256sum for the package's jars.

def library($name; $version; $purl; $license):
  {type: "library", "bom-ref": $purl, name: $name, version: $version, purl: $purl, licenses: [{expression: $license}]};

def from_maven($group; $name; $version; $license):
  library($name; $version; "pkg:maven/\($group)/\($name)@\($version)"; $license) + {group: $group};

def checked_for($expected):
  if .version == $expected then . else error("\(.name) is no longer \($expected). Check what it embeds, and update bom.jq.") end;

# Maven does not know the software that a jar embeds.
def embedded:
  if .name | startswith("akka-protobuf-v3") then
    checked_for("2.8.5") | from_maven("com.google.protobuf"; "protobuf-java"; "3.16.1"; "BSD-3-Clause")
  elif .name == "postgresql" then
    checked_for("42.7.15")
    | from_maven("com.ongres.scram"; "scram-client", "scram-common"; "3.2"; "BSD-2-Clause"),
      from_maven("com.ongres.stringprep"; "saslprep", "stringprep"; "2.2"; "BSD-2-Clause")
  elif .name == "sqlite-jdbc" then
    (.version | sub("\\.[0-9]+$"; "")) as $sqlite
    | library("SQLite"; $sqlite; "pkg:generic/sqlite@\($sqlite)"; "blessing") + {cpe: "cpe:2.3:a:sqlite:sqlite:\($sqlite):*:*:*:*:*:*:*"}
  elif .name == "controller" then
    library("b612"; "5.3.0"; "pkg:npm/%40fontsource/b612@5.3.0"; "OFL-1.1") + {group: "@fontsource"}
  else empty end;

def runtime:
  library("OpenJDK"; $java; "pkg:generic/openjdk@\($java)"; "GPL-2.0-only WITH Classpath-exception-2.0")
  + {type: "platform", description: "The Java runtime, with the modules \($modules)", cpe: "cpe:2.3:a:oracle:openjdk:\($java):*:*:*:*:*:*:*"}
  + if $vendor == "" then {} else {supplier: {name: $vendor}} end;

def jar: if .name == "simulator" then "simulator.jar" else "\(.name)-\(.version).jar" end;

([inputs | {key: .[68:], value: .[:64]}] | from_entries) as $sums
| $maven[0]
| .metadata.component as $agent
| ($agent | {type: "library", "bom-ref": "simulator", group, name: "simulator", version}) as $simulator
| .components += [$agent + {type: "library"}, $simulator]
| (.components | map(jar)) as $listed
| (($listed - ($sums | keys)) + (($sums | keys) - $listed)) as $odd
| if $odd == [] then . else error("Maven and the package disagree about \($odd | join(", ")).") end
# The build repacks some jars, so the checksums are those of the installed files.
| .components |= map(. + {hashes: [{alg: "SHA-256", content: $sums[jar]}]} + ([embedded] | if . == [] then {} else {components: .} end))
# The pom of Bouncy Castle gives the MIT license a name of its own.
| (.components[] | select(.group == "org.bouncycastle") | .licenses) = [{expression: "MIT"}]
| .components += [runtime]
| .components |= sort_by(."bom-ref")
| .dependencies += [{ref: "regent", dependsOn: [$agent, $simulator, runtime] | map(."bom-ref")}]
| .dependencies |= (map(.dependsOn |= sort) | sort_by(.ref))
| .metadata += {timestamp: $time, component: {type: "application", "bom-ref": "regent", name: "regent", version: $version}}
